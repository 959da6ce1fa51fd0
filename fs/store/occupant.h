/* Records in a state directory's lock file which daemon uses the directory, so that a process that is refused the
 * directory can name that daemon.
 *
 * Only the flock(2) on that file keeps a second daemon out. If NFS is mounted with nolock, or its server has expired a
 * client, plain loktfs on two machines can therefore write to the same log, and lose leases. */
#ifndef FS_OCCUPANT_H
#define FS_OCCUPANT_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

/* The start of the name of a daemon's control socket in the state directory. The mount's device number follows. */
#define OCCUPANT_SOCKET "upgrade."

/* Writes into the locked file `lock` that this process serves the mount at `mountpoint`. */
void occupant_sign(int lock, const char *mountpoint);

/* Reads where the last daemon of the state directory `path` mounted. Returns when it started, in nanoseconds since 1970,
 * or 0 with errno set. */
int64_t occupant_last(const char *path, char mountpoint[PATH_MAX]);

/* Puts back what occupant_last() has read, so that a failed start does not make this directory the latest. */
void occupant_restore(int lock, const char *mountpoint, int64_t since_ns);

#define OCCUPANT_ROOM (PATH_MAX + 64) /* for what the lock file says */

/* What a state directory says of its last daemon. A copy that no daemon has used has the same text as its original. */
struct occupant_trace {
	int64_t changed_ns;           /* the ctime of the lock file; 0 if there is none */
	char text[2 * OCCUPANT_ROOM]; /* the signature, and in the second half the saved options */
};

void occupant_trace_read(const char *path, struct occupant_trace *trace);

/* Returns true if another process of this machine is seen to have the lock file of `dir` open. */
bool occupant_is_here(int dir);

/* Reports that another daemon uses the state directory `dir`, whose path is `path`, and says what to do. It suggests
 * another state directory only if that daemon serves another mount point or machine, since one mount point must not
 * have two sets of locks. */
void occupant_refuse(int dir, const char *path, const char *mountpoint);

#endif

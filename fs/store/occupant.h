/* Records in a state directory's lock file which daemon uses the directory, so that a process that is refused the
 * directory can name that daemon. */
#ifndef FS_OCCUPANT_H
#define FS_OCCUPANT_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

/* Begins the name of its socket; the device of its mount follows. */
#define OCCUPANT_SOCKET "upgrade."

/* Writes into the locked file `lock` that this process serves the mount at `mountpoint`. */
void occupant_sign(int lock, const char *mountpoint);

/* Reads where the last daemon of the state directory `path` mounted. Returns when it started, in nanoseconds since 1970,
 * or 0 with errno set. */
int64_t occupant_last(const char *path, char mountpoint[PATH_MAX]);

/* Returns true if another process of this machine is seen to have the lock file of `dir` open. */
bool occupant_is_here(int dir);

/* Says why the state directory `dir` cannot be used for a mount at `mountpoint`, and what to do. Only a second
 * mount is told to take another state directory: with two of them, one mount point would be two lock services. */
void occupant_refuse(int dir, const char *path, const char *mountpoint);

#endif

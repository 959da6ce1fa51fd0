/* Starts a temporary loktfs in the mosaic's directory, if the demo has no other mount. That loktfs ends with the process
 * that started it, even if the process is killed. */
#ifndef MOSAIC_PRIVATE_H
#define MOSAIC_PRIVATE_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

struct mount;

struct private
{
	const char *dir;           /* the mosaic's directory; not owned */
	const struct mount *mount; /* the mount in it; not owned */
	pid_t pid;                 /* of loktfs, a child process; 0: it has ended */
};

/* Starts loktfs and waits until it is ready. Uses the program next to this one, else one from PATH or the sbin
 * directories. The mount is at <dir>/mount, the state in <dir>/mount.state, the messages in <dir>/mount.log. Whatever an
 * earlier run left there is removed, so no other process may use the directory. Sets `mount`. Returns 0, or -1 after a
 * message, with nothing left behind. */
int private_start(struct private *private, const char *dir, struct mount *mount);

/* Notes that a child process has ended. The caller has already waited for it. */
void private_ended(struct private *private, pid_t pid);

/* Kills the server of loktfs and damages the end of the log before the next one starts. Meanwhile, all requests to the
 * mount wait. Returns 0 with a description in `words`, or an errno. */
int private_damage(const struct private *private, char *words, size_t room);

/* Ends loktfs, and removes the mount point and the state. Keeps the messages if there are any. Call it when no process
 * uses the mount any more. */
void private_stop(struct private *private);

#endif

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
	const struct mount *mount; /* the temporary mount in `dir`; not owned */
	pid_t pid;                 /* the pid of the temporary loktfs; 0 after it has ended */
};

/* Starts a temporary loktfs, waits until it is ready, and fills in `mount`. Returns 0, or cleans up and returns -1 after
 * a message.
 *
 * loktfs is looked for next to this program, then in PATH and the sbin directories. It uses mount, mount.state and
 * mount.log in `dir`. Leftovers of an earlier run are removed, so no other process may use `dir`. */
int private_start(struct private *private, const char *dir, struct mount *mount);

/* Reports that the caller has reaped the child `pid`. If that was the temporary loktfs, marks it as ended. */
void private_ended(struct private *private, pid_t pid);

/* Injects a fault into the temporary loktfs: kills its server, and corrupts the end of the audit log before the next
 * server starts. Requests to the mount wait meanwhile. Returns 0 and describes the damage in `words`, or returns an
 * errno. */
int private_damage(const struct private *private, char *words, size_t room);

/* Stops the temporary loktfs, and removes its mount point and state directory. Keeps mount.log unless it is empty. Call
 * it when no process uses the mount any more. */
void private_stop(struct private *private);

#endif

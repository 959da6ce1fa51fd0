/* Checks whether a lock is held or frozen on one of the user's private mounts. Once a mount for all users exists, commands use that
 * mount, but an older job may still hold its lock on a private one. Two mounts do not exclude each other, so `lokt guard`
 * and `lokt lock` make this check first. */
#ifndef TOOLS_PRIVATE_H
#define TOOLS_PRIVATE_H

#include <limits.h>
#include <stdbool.h>

#define PRIVATE_TEXT (PATH_MAX + 1024)

struct mount;
struct request;

enum private_state {
	PRIVATE_FREE,
	/* One of the user's private mounts is dead or hangs. The requested locks are free on the others. */
	PRIVATE_UNREAD,
	PRIVATE_HELD,
	PRIVATE_FROZEN,
};

/* Checks whether a requested lock is in use or frozen on one of the user's private mounts. `system` is the mount for all users,
 * which the command uses instead. If so, `text` gets a sentence that names the holder or the freeze.
 *
 * A hold of an ancestor process is ignored. If `under_lease` is true, a lease with the request's owner label is ignored
 * too. The first mount that cannot be read causes a warning. */
enum private_state private_look(char text[PRIVATE_TEXT], const struct mount *system,
	const struct request *request, bool under_lease);

#endif

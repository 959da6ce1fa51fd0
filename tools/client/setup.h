/* How a mount is set up on this system: by an instance of the unit loktfs@, or by a line of /etc/fstab. No daemon is asked. */
#ifndef TOOLS_SETUP_H
#define TOOLS_SETUP_H

#include <limits.h>
#include <stdbool.h>

#define SETUP_UNIT "loktfs@"
#define SETUP_STATES "/var/lib/lokt/"      /* has the state directory of each instance */
#define SETUP_POINT "/mnt/lokt"            /* where root mounts by default */
#define SETUP_OWN_POINT "/.local/mnt/lokt" /* the same for other users, in their home */

/* In the order in which they count. */
enum setup_kind {
	SETUP_NONE,
	SETUP_ENABLED, /* an instance that is enabled or running */
	SETUP_FSTAB,
	SETUP_NOTED,  /* root has run lokt mount, and not lokt unmount */
	SETUP_EDITED, /* an instance that only has a drop-in */
	SETUP_STATE,  /* only a state directory with an instance's name */
};

struct setup {
	enum setup_kind kind;
	char path[PATH_MAX];  /* what was asked for, made absolute; "": anything */
	char point[PATH_MAX]; /* the mount point that was found */
	char word[PATH_MAX];  /* the instance, such as loktfs@mnt-lokt, or the line's mount point */
	bool at_boot;         /* SETUP_FSTAB: the line lacks noauto */
	bool needs_root;      /* to start it */
};

/* Finds the set-up of the mount at or above `path`, or with NULL of any mount. Returns setup::kind. */
enum setup_kind setup_find(struct setup *setup, const char *path);

/* Finds the set-up that this user's commands should use. The remains of a system's mount, SETUP_EDITED and SETUP_STATE, do not
 * count once a user has a note of their own. Returns setup::kind. */
enum setup_kind setup_find_default(struct setup *setup);

/* Returns true if an enabled instance or a line of /etc/fstab mounts at `point` at each boot. */
bool setup_is_at_boot(const char *point);

/* Returns true if root's note has `point`, which means that root has started that mount with lokt mount. */
bool setup_is_noted(const char *point);

/* Notes that this user's commands use the mount at `point`, so that lokt mount returns there. */
void setup_note(const char *point);

/* Notes that a mount has ended on purpose, unless another is the noted one. */
void setup_note_end(const char *point);

/* Writes the mount point of that set-up, or else this user's noted or usual one. Returns false if that needs a home and there is none. */
bool setup_default_point(char point[PATH_MAX]);

/* Returns true if systemd has booted this machine. */
bool systemd_runs(void);

/* Returns this user's home, by HOME or else by the user database, or NULL. */
const char *setup_home(void);

/* Makes a path absolute, without symbolic links as far as it exists. A path in a dead mount cannot be resolved whole. */
void path_resolve(char out[PATH_MAX], const char *path);

#endif

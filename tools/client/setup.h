/* How a mount is set up on this system: by an instance of the unit loktfs@, or by a line of /etc/fstab. No daemon is asked. */
#ifndef TOOLS_SETUP_H
#define TOOLS_SETUP_H

#include <limits.h>
#include <stdbool.h>

#define SETUP_UNIT "loktfs@"
/* The folder that has the state directory of each instance of the systemd unit loktfs@. */
#define SETUP_STATES "/var/lib/lokt/"
#define SETUP_POINT "/mnt/lokt" /* root's default mount point */
/* The default mount point of users other than root, relative to their home folder. */
#define SETUP_OWN_POINT "/.local/mnt/lokt"

/* The ways in which a mount can be set up. If several apply, the first after SETUP_NONE wins. */
enum setup_kind {
	SETUP_NONE,
	SETUP_ENABLED, /* an instance of the unit loktfs@ is enabled or running */
	SETUP_FSTAB,
	SETUP_NOTED,  /* root has run lokt mount, and not lokt unmount */
	SETUP_EDITED, /* an instance of the unit loktfs@ has a drop-in file, and nothing more */
	SETUP_STATE,  /* only the state directory of an instance of loktfs@ exists */
};

struct setup {
	enum setup_kind kind;
	char path[PATH_MAX];  /* the path that the search was for, made absolute; "": any mount */
	char point[PATH_MAX]; /* the mount point that was found */
	/* The unit's instance, such as loktfs@mnt-lokt, or for SETUP_FSTAB the mount point as /etc/fstab spells it. */
	char word[PATH_MAX];
	bool at_boot;    /* SETUP_FSTAB: the line lacks noauto */
	bool needs_root; /* only root can start the mount */
};

/* Finds the set-up of the mount at or above `path`, or with NULL of any mount. Returns setup::kind. */
enum setup_kind setup_find(struct setup *setup, const char *path);

/* Finds the set-up of the mount that this user's commands should use, and returns its kind. SETUP_EDITED and SETUP_STATE
 * are only the remains of a system's mount. They are ignored once setup_note() or setup_note_end() has recorded a choice of
 * this user. */
enum setup_kind setup_find_default(struct setup *setup);

/* Returns true if an enabled instance or a line of /etc/fstab mounts at `point` at each boot. */
bool setup_is_at_boot(const char *point);

/* Returns true if root has started the mount at `point` with lokt mount, as setup_note() has recorded. */
bool setup_is_noted(const char *point);

/* Records in a file that this user's commands use the mount at `point`, so that the next lokt mount mounts there again. */
void setup_note(const char *point);

/* Records that the mount at `point` was ended on purpose. Does nothing if setup_note() has recorded another mount as in
 * use. */
void setup_note_end(const char *point);

/* Writes the default mount point: that of setup_find_default(), or else the one that setup_note() has recorded for this
 * user, or else the usual one. Returns false if the path would lie in the home folder, and the user has none. */
bool setup_default_point(char point[PATH_MAX]);

/* Returns true if systemd has booted this machine. */
bool systemd_runs(void);

/* Returns this user's home, by HOME or else by the user database, or NULL. */
const char *setup_home(void);

/* Makes a path absolute, without symbolic links as far as it exists. A path in a dead mount cannot be resolved whole. */
void path_resolve(char out[PATH_MAX], const char *path);

#endif

/* Finds out how a mount is configured on this system: by the systemd unit loktfs@, by /etc/fstab, or by `lokt mount`. It
 * sends no request to a daemon. */
#ifndef TOOLS_SETUP_H
#define TOOLS_SETUP_H

#include <limits.h>
#include <stdbool.h>
#include <sys/stat.h>

#define SETUP_UNIT "loktfs@"
/* The parent folder of the state directories of the mounts that the systemd unit loktfs@ starts. */
#define SETUP_STATES "/var/lib/lokt/"
#define SETUP_POINT "/mnt/lokt" /* root's default mount point */
/* The default mount point of users other than root, relative to their home folder. */
#define SETUP_OWN_POINT "/.local/mnt/lokt"

/* The ways in which a mount can be configured on this system. If several apply, the first one after SETUP_NONE counts. */
enum setup_kind {
	SETUP_NONE,
	SETUP_ENABLED, /* an instance of the systemd unit loktfs@ is enabled or running */
	SETUP_FSTAB,
	SETUP_NOTED, /* root has run `lokt mount`, and has not forgotten that mount point since */
	/* The systemd unit loktfs@ has a drop-in file for the mount, but is neither enabled nor running. */
	SETUP_EDITED,
	SETUP_STATE, /* only a state directory is left from a mount of the systemd unit loktfs@ */
};

struct setup {
	enum setup_kind kind;
	char path[PATH_MAX];  /* the absolute path whose mount was searched for; "": any mount */
	char point[PATH_MAX]; /* the mount point that was found */
	/* The name by which systemctl knows the mount: a unit such as loktfs@mnt-lokt, or for SETUP_FSTAB the mount point
	 * from /etc/fstab. */
	char word[PATH_MAX];
	/* True if the mount's line in /etc/fstab lacks noauto; only for SETUP_FSTAB. */
	bool at_boot;
	bool needs_root; /* only root can start the mount */
};

/* Finds out how the mount that contains `path` is configured, such as by systemd or /etc/fstab, and fills in `setup`. If
 * `path` is NULL, it takes the first configured mount. Returns setup::kind. */
enum setup_kind setup_find(struct setup *setup, const char *path);

/* Finds the configuration of the system's mount that this user's commands should use by default, and returns its kind. The
 * leftovers of a former mount (SETUP_EDITED, SETUP_STATE) are ignored if the user is not root and has run `lokt mount` or
 * `lokt unmount --forget`. */
enum setup_kind setup_find_default(struct setup *setup);

/* Returns true if an enabled systemd unit loktfs@ or a line of /etc/fstab starts the mount at `point` at each boot. */
bool setup_is_at_boot(const char *point);

/* Returns true if /etc/fstab has a line for the mount at `point`, even one with noauto. */
bool setup_is_in_fstab(const char *point);

/* Returns true if root has started the mount at `point` with `lokt mount`, and has not forgotten it since. */
bool setup_is_noted(const char *point);

/* Saves `point` in a file as this user's mount point, so that the next `lokt mount` uses it again. */
void setup_note(const char *point);

/* Records that the user has given up `point`, as with `lokt unmount --forget`, so that it is no longer the saved mount point. Does nothing if
 * setup_note() has saved a different mount point, or if `lokt mount` would return to another one that the user has
 * mounted with loktfs. */
void setup_note_end(const char *point);

/* Calls stat(2) on the file `lock` in the state directory of `options`, which begin with "state=". The first daemon has made
 * that file, and each daemon writes to it when it starts. Returns false on failure. */
bool setup_lock_stat(const char *options, struct stat *lock);

/* Writes the default mount point. The system's configured mount comes first, then the mount point that setup_note() has
 * saved for this user, and last /mnt/lokt or ~/.local/mnt/lokt. Returns false if that needs a home folder and the user has
 * none. */
bool setup_default_point(char point[PATH_MAX]);

/* Returns /mnt/lokt or /lokt if this user has mounted it with loktfs and has forgotten it since, so that a bare
 * `lokt mount` would start a new, empty mount in the home. Otherwise it returns NULL. */
const char *setup_ended_point(void);

/* Returns true if systemd has booted this machine. */
bool systemd_runs(void);

/* Returns this user's home folder, from HOME or else from the user database. Returns NULL if there is none. */
const char *setup_home(void);

/* Makes `path` absolute, and resolves the symbolic links in the part of it that exists. Unlike realpath(3), this also works
 * for a path in a dead mount. */
void path_resolve(char out[PATH_MAX], const char *path);

#endif

/* Inspects a user's default mount point, ~/.local/mnt/lokt, and gives advice about it.
 *
 * A mount inside the home folder makes backups fail. So where systemd allows it, ~/.local/mnt is a symbolic link into the
 * user's runtime directory. After a reboot the link dangles until `lokt mount` runs. All mount points here are absolute, as
 * path_resolve() writes them. */
#ifndef TOOLS_OWN_POINT_H
#define TOOLS_OWN_POINT_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

/* The user's runtime directory, as a printf format that takes the uid. XDG_RUNTIME_DIR is not used, since cron and su do not
 * set it. */
#define OWN_RUNTIME "/run/user/%u"
#define OWN_TARGET OWN_RUNTIME "/lokt-mnt"

/* The folder of the user's systemd units, as a printf format that takes the home folder. */
#define OWN_UNITS "%s/.config/systemd/user"
/* The folder with the links to the user's enabled systemd units, as a printf format that takes the home folder. */
#define OWN_WANTS OWN_UNITS "/default.target.wants"
/* The name prefix of the systemd user units that start lokt mounts. */
#define OWN_PREFIX "lokt-mount-"

/* The warning for a mount inside the home folder. own_point_advise() writes the remedy. */
#define OWN_IN_HOME "the mount is inside your home, so backups of your home can fail on it"
/* The warning for a plain folder that was restored from a backup of a mount. point_copy_advise() writes the remedy. */
#define POINT_COPY "is a restored copy of a mount, so opening its files locks nothing"

/* Returns true if the user is not root, and has a home on a network file system. Other machines may share that home. */
bool own_home_is_remote(void);

/* Writes the path of ~/.local/mnt. Returns false for root, and for a user without a home. */
bool own_point_link(char link[PATH_MAX]);

/* Returns true if ~/.local/mnt is a symbolic link into /run/user, and `point` is directly inside that folder. `point` may
 * begin with either the link or the link's target. */
bool own_point_is_linked(const char *point);

/* Copies the mount point `point` to `out` for display, and returns `out`. If `point` is in the target of the link
 * ~/.local/mnt, the copy uses the link's path: /home/ada/.local/mnt/lokt. */
const char *own_point_spell(char out[PATH_MAX], const char *point);

/* Returns true if `point` is ~/.local/mnt/lokt, and ~/.local/mnt is not a link into the runtime directory. The mount is then
 * inside the home folder. */
bool own_point_is_in_home(const char *point);

/* Returns the name of this user's account, or "?". */
const char *own_user_name(void);

/* Returns true if lingering is enabled for this user, so that the user's systemd runs from boot to shutdown, even without a
 * login. */
bool own_systemd_lingers(void);

/* Returns true if a command may manage this user's systemd units and lingering. That requires that systemd runs, that the
 * user is not root, and that HOME is the account's real home. */
bool own_systemd_is_usable(void);

/* Writes a shell command line for a user whose systemd runs only during a login. The line runs `sudo loginctl enable-linger`
 * (sudo avoids polkit), and makes the mount at `point` start at boot. It also moves the mount out of the home folder, unless
 * that is remote. */
void own_linger_advise(char *out, size_t room, const char *point);

/* Writes the advice for a mount inside the home folder: exclude it from backups, or move it. See own_point_is_in_home(). */
void own_point_advise(char *out, size_t room, const char *point);

/* Returns true if `path` is a plain folder with the layout of a lokt mount, such as a restored backup of a mount. */
bool point_is_copy(const char *path);

/* Writes advice for a plain folder at `path` that was restored from a backup of a mount: the shell commands that rename the
 * folder and start a real mount in its place. */
void point_copy_advise(char *out, size_t room, const char *path);

#endif

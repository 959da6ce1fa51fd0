/* A user's default mount point, ~/.local/mnt/lokt. A mount in the home makes backups of the home fail. So ~/.local/mnt is a
 * symbolic link into the user's runtime directory where systemd allows it. The link dangles after a reboot, until lokt mount runs.
 * Mount points are absolute, as path_resolve() writes them. */
#ifndef TOOLS_OWN_POINT_H
#define TOOLS_OWN_POINT_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

/* A format for the user's runtime directory, which takes the uid. cron and su set no XDG_RUNTIME_DIR. */
#define OWN_RUNTIME "/run/user/%u"
#define OWN_TARGET OWN_RUNTIME "/lokt-mnt"

/* A format for the folder of the user's systemd units, which takes the home folder. */
#define OWN_UNITS "%s/.config/systemd/user"
/* A format for the folder of the links to the user's enabled units. */
#define OWN_WANTS OWN_UNITS "/default.target.wants"
/* How the name of a mount's user unit begins. */
#define OWN_PREFIX "lokt-mount-"

/* The warning for a mount inside the home folder. own_point_advise() writes the remedy. */
#define OWN_IN_HOME "the mount lies in your home, where it makes backups fail"
/* The warning for a restored copy of a mount. point_copy_advise() writes the remedy. */
#define POINT_COPY "is a restored copy of a mount, whose locks exclude nobody"

/* Writes the path of ~/.local/mnt. Returns false for root, and for a user without a home. */
bool own_point_link(char link[PATH_MAX]);

/* Returns true if ~/.local/mnt is a link into a runtime directory, and `point` is a folder directly in it. `point` may be
 * spelt through the link or through its target. */
bool own_point_is_linked(const char *point);

/* Writes the mount point `point` as the user knows it: as ~/.local/mnt/NAME, with the home spelt out, if
 * own_point_is_linked(), or else unchanged. Returns `out`. */
const char *own_point_spell(char out[PATH_MAX], const char *point);

/* Returns true if `point` is ~/.local/mnt/lokt and really lies in the home folder, since ~/.local/mnt is no link into the
 * runtime directory. */
bool own_point_is_in_home(const char *point);

/* Returns the name of this user's account, or "?". */
const char *own_user_name(void);

/* Returns true if the user's systemd runs from boot to shutdown. Otherwise it ends at the logout. */
bool own_systemd_lingers(void);

/* Returns true if systemd runs, and HOME is the home of this ordinary user's account. Otherwise a command must leave the
 * user's systemd and lingering alone. */
bool own_systemd_is_usable(void);

/* Writes one command line for a user whose systemd does not linger. It turns lingering on as root, which needs no polkit, moves
 * the mount at `point` out of the home, and has it mounted at boot. */
void own_linger_advise(char *out, size_t room, const char *point);

/* Writes the advice for a mount inside the home folder: exclude it from backups, or move it. See own_point_is_in_home(). */
void own_point_advise(char *out, size_t room, const char *point);

/* Returns true if `path` is a plain folder that looks like a lokt mount, as a restored backup has it. */
bool point_is_copy(const char *path);

/* Writes the shell commands that rename a restored copy of a mount at `path`, and mount there again. See point_is_copy(). */
void point_copy_advise(char *out, size_t room, const char *path);

#endif

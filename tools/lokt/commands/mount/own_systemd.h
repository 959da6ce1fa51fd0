/* Controls an ordinary user's own systemd (`systemctl --user`), and creates the user's mount point below /run/user. */
#ifndef TOOLS_OWN_SYSTEMD_H
#define TOOLS_OWN_SYSTEMD_H

#include <limits.h>
#include <stdbool.h>

/* Runs `loginctl enable-linger` if necessary, so that the user's systemd runs without a login, and reports the change.
 * Returns false, silently, if loginctl fails. */
bool own_systemd_linger(void);

/* The part of an error message that says that `loginctl enable-linger` has failed for this user. */
#define OWN_NO_LINGERING "your services may not run without a login"

/* Runs `systemctl --user VERB UNIT`, silently, and returns true if it succeeds. `unit` may be NULL. */
bool own_systemd_do(const char *verb, const char *unit);

/* Returns true if the user's systemd is trying to start `unit`, as unit_is_starting() defines it. */
bool own_systemd_is_starting(const char *unit);

/* Returns true if the user's systemd is running. If `loginctl enable-linger` is in effect, waits up to 30 s for that
 * systemd to start. */
bool own_systemd_await(void);

/* Creates a mount point below ~/.local/mnt, if that is a symbolic link into /run/user, and replaces `point` with its
 * resolved path. For the default mount point, it first tries to create that link if ~/.local/mnt is missing. Does nothing
 * for other mount points. Returns false after a message if the link's target cannot be used. */
bool own_point_provide(char point[PATH_MAX]);

#endif

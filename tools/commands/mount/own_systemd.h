/* An ordinary user's systemd, and the mount point in its runtime directory. */
#ifndef TOOLS_OWN_SYSTEMD_H
#define TOOLS_OWN_SYSTEMD_H

#include <limits.h>
#include <stdbool.h>

/* Turns lingering on if it is off, and says so. Returns false, silently, if that is refused. */
bool own_systemd_linger(void);

/* The words with which a message says that systemd's lingering is off, and could not be turned on. */
#define OWN_NO_LINGERING "your services may not run without a login"

/* Runs `systemctl --user VERB UNIT`, silently. `unit` may be NULL. */
bool own_systemd_do(const char *verb, const char *unit);

/* Returns true if the user's systemd runs. With lingering it may still be starting, and this waits for it. */
bool own_systemd_await(void);

/* Prepares a mount point below ~/.local/mnt. For a new default mount it makes ~/.local/mnt a link into the runtime
 * directory. It creates the mount point behind that link, and resolves `point` again. It does nothing for other mount
 * points. Returns false after a message if the link leads nowhere. */
bool own_point_provide(char point[PATH_MAX]);

#endif

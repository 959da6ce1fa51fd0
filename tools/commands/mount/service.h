/* The systemd units of lokt mount: an instance of loktfs@ for root, and a user unit for everybody else. Functions that return
 * false have printed why. */
#ifndef TOOLS_SERVICE_H
#define TOOLS_SERVICE_H

#include <stdbool.h>

#include "launch.h"

/* Returns true if the caller is root, systemd runs, and it has a unit that can serve `point`. */
bool service_is_possible(const char *point);

/* Returns true if the admin has given the instance its options, as with systemctl edit. */
bool service_is_edited(const char *point);

/* Gives the instance the options of `launch`, in a drop-in. */
bool service_configure(const struct launch *launch);

/* Runs `systemctl VERB` for the instance. */
bool service_do(const char *verb, const char *point);

/* Starts or restarts the instance. After a failure it prints the daemon's messages. With `undo` it then also stops the retries
 * and removes the drop-in. */
bool service_start(const char *point, bool undo);

/* Has this user's systemd mount at `point` at each boot. */
bool service_add_own(const char *point);

/* Undoes that. Returns false, silently, if there was no such unit. */
bool service_remove_own(const char *point);

/* Writes the mount point of such a unit. Returns false, silently, if there is none. */
bool service_find_own(char point[PATH_MAX]);

#endif

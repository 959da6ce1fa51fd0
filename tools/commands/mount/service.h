/* Configures and starts the system unit loktfs@, which runs the mount when root calls `lokt mount`. A function that
 * returns false has printed the reason. */
#ifndef TOOLS_SERVICE_H
#define TOOLS_SERVICE_H

#include <stdbool.h>

#include "launch.h"

/* Returns true if the caller is root, systemd runs, and it has a unit that can serve `point`. */
bool service_is_possible(const char *point);

/* Returns true if the admin has given the instance its options, in a drop-in or in a copy of the unit, or if systemd
 * cannot tell. It reloads systemd's units first. */
bool service_is_edited(const char *point);

/* Gives the instance the options of `launch`, in a drop-in. */
bool service_configure(const struct launch *launch);

/* Runs `systemctl VERB` for the instance. */
bool service_do(const char *verb, const char *point);

/* Starts or restarts the instance. After a failure it prints the daemon's messages. With `undo` it then also stops the retries
 * and removes the drop-in and an empty state directory. */
bool service_start(const char *point, bool undo);

#endif

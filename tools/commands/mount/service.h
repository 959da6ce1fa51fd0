/* Configures and starts the system unit loktfs@, which runs the mount when root calls `lokt mount`. The unit has one
 * instance for each mount point. */
#ifndef TOOLS_SERVICE_H
#define TOOLS_SERVICE_H

#include <stdbool.h>

#include "launch.h"

/* Returns true if the systemd unit loktfs@ can run a mount at `point`. That requires that the caller is root, systemd
 * runs, the unit is installed, and the path suits a unit. */
bool service_is_possible(const char *point);

/* Returns true if an admin has set the mount options of the systemd unit for `point`, in a drop-in file or in a copy of
 * the unit. Also returns true if systemctl fails. It reloads systemd's units first. */
bool service_is_edited(const char *point);

/* Writes launch::options to a drop-in file of the mount's systemd unit, or removes that file if the unit's own options
 * suffice. Returns false after a message. */
bool service_configure(const struct launch *launch);

/* Runs `systemctl VERB` on the unit of the mount at `point`. Returns false if systemctl fails; its messages are shown. */
bool service_do(const char *verb, const char *point);

/* Starts or restarts the systemd unit of the mount at `point`. If that fails, prints the daemon's last message and
 * returns false. With `undo`, a failure also stops the unit's retries, and removes the drop-in file of `lokt mount` and
 * an empty state directory. */
bool service_start(const char *point, bool undo);

#endif

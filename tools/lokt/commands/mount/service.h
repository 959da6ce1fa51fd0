/* Configures and starts the system unit loktfs@, which runs the mount when root calls `lokt mount`. The unit has one
 * instance for each mount point. */
#ifndef TOOLS_SERVICE_H
#define TOOLS_SERVICE_H

#include <stdbool.h>

#include "launch.h"

/* Returns true if the systemd unit loktfs@ can run a mount at `point`. That requires that the caller is root, systemd
 * runs, the unit is installed, and the path suits a unit. */
bool service_is_possible(const char *point);

/* Returns true if launch::options include allow_other. The unit always mounts for all users, so it cannot run a private mount. */
bool service_suits(const struct launch *launch);

/* Returns true if an admin has set the mount options of the systemd unit for `point`, in a drop-in file or in a copy of
 * the unit. Also returns true if systemctl fails. It reloads systemd's units first. */
bool service_is_edited(const char *point);

/* Returns true if `lokt mount` has set up the unit as a single host, and has given it a state=. */
bool service_has_chosen_log(const char *point);

/* Runs `systemctl VERB` on the unit of the mount at `point`. Returns false if systemctl fails; its messages are shown. */
bool service_do(const char *verb, const char *point);

/* Starts or restarts the systemd unit of the mount at `point`, and repeats the daemon's warnings about earlier locks. If the
 * start fails, prints the daemon's last message and returns false. The unit then keeps retrying. A signal that
 * cancels the command stops the unit, unless it was starting already. */
bool service_start(const char *point);

/* Gives the unit launch::options in a drop-in file, and starts it as service_start() does. After a failure or a second Ctrl-C,
 * the unit has its earlier options, and is stopped unless it was starting already. Returns false after a message. */
bool service_launch(const struct launch *launch);

/* Gives the unit launch::options, and enables it. Returns false after a message; the unit then has its earlier options. */
bool service_enable(const struct launch *launch);

#endif

/* Turns a mount's start at boot on and off, through the system's unit or the user's. */
#ifndef TOOLS_AT_BOOT_H
#define TOOLS_AT_BOOT_H

#include <stdbool.h>

#include "launch.h"

/* Implements --boot: arranges for a running mount to start again after a reboot. Returns false after a message. */
bool boot_add(struct launch *launch);

/* Keeps the mount from coming back: disables and stops its systemd unit, which ends the daemon, and forgets the saved
 * mount point. A line in /etc/fstab stays. Returns true if a unit was enabled and is now disabled. */
bool boot_remove(const char *point);

#endif

/* Turns a mount's start at boot on and off, through the system's unit or the user's. */
#ifndef TOOLS_AT_BOOT_H
#define TOOLS_AT_BOOT_H

#include <stdbool.h>

#include "launch.h"

/* Implements --boot: arranges for a running mount to start again after a reboot. Returns false after a message. */
bool boot_add(struct launch *launch);

/* What boot_remove() has done. */
enum boot_end {
	BOOT_UNCHANGED,
	BOOT_STOPPED,       /* it has stopped the system's unit, which was not enabled */
	BOOT_OWN_DISABLED,  /* it has removed the user's enabled unit */
	BOOT_UNIT_DISABLED, /* it has disabled the system's unit */
};

/* Keeps the mount from coming back: disables and stops its systemd unit, which ends the daemon. A line in /etc/fstab stays. */
enum boot_end boot_remove(const char *point);

/* Call one of these once `point` is unmounted. If `end` says that a unit was disabled, boot_note_keep() leaves a note in the state
 * directory for the next `lokt mount`. boot_note_forget() removes such a note. Both print what that means for the next boot. */
void boot_note_keep(const char *point, enum boot_end end);
void boot_note_forget(const char *point, enum boot_end end);

/* Returns true if the state directory in `options`, which begin with "state=", has such a note for `point`. */
bool boot_is_noted(const char *point, const char *options);

/* Removes that note from the state directory of the running mount at `point`. Returns true if there was one, and the mount
 * should get its unit back. A mount in /etc/fstab should not. */
bool boot_note_take(const char *point);

#endif

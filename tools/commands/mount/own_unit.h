/* The user unit with which an ordinary user's systemd runs lokt mount. Functions that return false have printed why. */
#ifndef TOOLS_OWN_UNIT_H
#define TOOLS_OWN_UNIT_H

#include <limits.h>
#include <stdbool.h>

#include "launch.h"

/* Returns true if this process runs in the systemd user unit of a lokt mount. It prints nothing. */
bool own_unit_is_caller(void);

/* Runs loktfs for a prepared launch, either directly or through the user's systemd unit. The unit is used if the mount lies
 * in the runtime directory, if `boot` is set, or if the unit is already enabled for boot. Returns CODE_OK, or another exit
 * code after a message. */
int own_unit_launch(struct launch *launch, bool boot);

/* Returns true if a mount that the caller has just started ends with the user's systemd, at the logout. It prints nothing. */
bool own_unit_ends_at_logout(const char *point);

/* Inside the user unit: runs loktfs with the options of the own_unit_launch() that has started the unit, and stores the
 * exit code in `*code`. Returns false, silently, if no own_unit_launch() waits. */
bool own_unit_answer(struct launch *launch, const char *point, int *code);

/* Writes and enables a systemd user unit that mounts at `point` at each boot. Returns false after a message if that
 * fails. */
bool own_unit_add(const char *point);

/* Stops and removes the user unit of the mount at `point`. Returns true if the unit was enabled for boot. It prints
 * nothing. */
bool own_unit_remove(const char *point);

/* Writes the mount point of a unit that mounts at boot. Returns false, silently, if there is none. */
bool own_unit_find(char point[PATH_MAX]);

#endif

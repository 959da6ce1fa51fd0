/* The user unit with which an ordinary user's systemd runs lokt mount. Functions that return false have printed why. */
#ifndef TOOLS_OWN_UNIT_H
#define TOOLS_OWN_UNIT_H

#include <limits.h>
#include <stdbool.h>

#include "launch.h"

/* Returns true if such a unit runs this process. It prints nothing. */
bool own_unit_is_caller(void);

/* Runs loktfs for a prepared launch. The unit does that if the mount lies in the runtime directory, or is wanted at boot, now
 * (`boot`) or from before. Returns an exit code, after a message unless it is CODE_OK. */
int own_unit_launch(struct launch *launch, bool boot);

/* Returns true if a mount that the caller has just started ends with the user's systemd, at the logout. It prints nothing. */
bool own_unit_ends_at_logout(const char *point);

/* Serves the own_unit_launch() that has started the caller's unit, and writes its exit code. Returns false, silently, if no such
 * call waits. */
bool own_unit_answer(struct launch *launch, const char *point, int *code);

/* Has this user's systemd mount at `point` at each boot. */
bool own_unit_add(const char *point);

/* Stops and removes the unit. Returns true if it was to mount at boot. It prints nothing. */
bool own_unit_remove(const char *point);

/* Writes the mount point of a unit that mounts at boot. Returns false, silently, if there is none. */
bool own_unit_find(char point[PATH_MAX]);

#endif

/* Creates, starts and removes the systemd user unit that runs an ordinary user's mount. A function that returns false has
 * printed the reason, unless its comment says otherwise. */
#ifndef TOOLS_OWN_UNIT_H
#define TOOLS_OWN_UNIT_H

#include <limits.h>
#include <stdbool.h>

#include "launch.h"

/* Returns true if this process runs inside a systemd user unit that `lokt mount` has written. It prints nothing. */
bool own_unit_is_caller(void);

/* Starts loktfs, either directly or through the user's systemd unit. The unit is used if the user's systemd runs without
 * a login, and the mount lies below /run/user or is wanted at boot (by `boot`, or from before). Call launch_prepare()
 * first. Returns CODE_OK, or another exit code after a message. */
int own_unit_launch(struct launch *launch, bool boot);

/* Returns true if the mount that the caller has just started at `point` will end when the user logs out, because the
 * user's systemd stops then. It prints nothing. */
bool own_unit_ends_at_logout(const char *point);

/* Called inside the systemd user unit. If a `lokt mount` has started the unit and is waiting for it, runs loktfs with
 * that command's options, and stores the exit code in `*code`. Otherwise returns false, silently. */
bool own_unit_answer(struct launch *launch, const char *point, int *code);

/* Writes and enables a systemd user unit that mounts at `point` at each boot. Returns false after a message if that
 * fails. */
bool own_unit_add(const char *point);

/* Stops and removes the user unit of the mount at `point`. Returns true if the unit was enabled for boot. It prints
 * nothing. */
bool own_unit_remove(const char *point);

/* Finds a mount that the user's systemd starts at boot, and stores its mount point in `point`. Returns false, silently,
 * if there is none. */
bool own_unit_find(char point[PATH_MAX]);

#endif

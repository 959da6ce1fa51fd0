/* The user of this command, as the daemon names it in the status. rights.h has what it may do. */
#ifndef TOOLS_CALLER_H
#define TOOLS_CALLER_H

#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

#include "base/user.h"

struct mount;

struct caller {
	int64_t uid;           /* differs from getuid() in a user namespace */
	char owner[USER_TEXT]; /* the label, or else the user's name */
	bool owns_mount;       /* it is root, or the mount's owner */
};

/* Identifies the caller. `label` is NULL or "" if it has none. */
void caller_find(struct caller *caller, const struct mount *mount, const char *label);

/* Returns true if a holder, freeze, cooldown or file of the status belongs to the caller's user. */
bool caller_is_user(const struct caller *caller, const cJSON *item);

/* Returns true if a hold also has the caller's label, or is the lease of its guard --grace. Agents share a user, so a hold
 * under another label is not the caller's. */
bool caller_runs(const struct caller *caller, const cJSON *holder);

/* Returns the caller's lease among the holders in the status of a name, or NULL. A pool may have one under each spelling
 * of the label, and then the caller's own spelling counts. */
const cJSON *caller_lease(const struct caller *caller, const cJSON *status);

/* Returns true if a holder or a waiter is the lease of a guard --grace. Its pid is that of the guard. */
bool holder_has_grace(const cJSON *holder);

#endif

/* The user of this command, as the daemon names it in the status. rights.h has what it may do. */
#ifndef TOOLS_CALLER_H
#define TOOLS_CALLER_H

#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

#include "base/user.h"

struct mount;

struct caller {
	/* The caller's uid as the daemon sees it; differs from getuid() in a user namespace. */
	int64_t uid;
	char owner[USER_TEXT]; /* the caller's owner label, or without a label the user's name */
	bool owns_mount;       /* the caller is root, or the mount's owner */
};

/* Fills in `caller` for the user who runs this command. `label` is the caller's owner label, or NULL or "" for none. */
void caller_find(struct caller *caller, const struct mount *mount, const char *label);

/* Returns true if a holder, freeze, cooldown or file of the status belongs to the caller's user. */
bool caller_is_user(const struct caller *caller, const cJSON *item);

/* Returns true if a hold has both the caller's user and the caller's owner label. The lease of a `guard --grace` that was
 * started with that label counts too. The user alone is not enough, because several agents may share one user. */
bool caller_runs(const struct caller *caller, const cJSON *holder);

/* Returns the caller's lease among the holders in a name's status, or NULL. An owner label can have two spellings (see
 * label.h), and a pool may have a lease under each. The lease with the caller's own spelling is then preferred. */
const cJSON *caller_lease(const struct caller *caller, const cJSON *status);

/* Returns true if a holder or a waiter is the lease of a guard --grace. Its pid is that of the guard. */
bool holder_has_grace(const cJSON *holder);

#endif

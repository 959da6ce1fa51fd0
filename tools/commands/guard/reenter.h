/* lokt guard --reenter: finds the hold of an ancestor, so that the command can run under that hold.
 *
 * The inner guard watches the hold by its token, and ends its job when the hold ends. It also keeps a marker open, which
 * is a memfd named after the token. If the outer warden finds the marker in its job, it keeps its own descriptor of the
 * hold. So the hold lasts until the inner job has ended. */
#ifndef TOOLS_REENTER_H
#define TOOLS_REENTER_H

#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

#include "duty.h"

#define MARKER_TEXT 64

/* Waits out an outage of the mount, if an ancestor process may hold the request's locks. Subtracts the wait from the
 * request's timeout. It waits for a mount that is down altogether only if the ancestor is a guard --grace. `mount` and
 * `flag` are as for mount_look(). Returns CODE_OK, also after the timeout, or CODE_ERROR after a message. */
int reenter_await(struct mount *mount, const char *flag, struct request *request, bool quiet);

/* Returns true if this process or an ancestor holds the locks of duty::request, in the requested mode and as the same
 * user. If `lease` is true, it looks instead for a lease with the request's owner label.
 * On success it fills in duty::hold (without a descriptor) and `slots`, and opens the marker of the hold. If the hold is
 * a lease, it also sets the owner label and the TTL of duty::renewer. */
bool reenter_find(struct duty *duty, char slots[SLOTS_TEXT], bool lease);

/* Returns true if this process or an ancestor has the hold that `holder` describes in the status of `name`. */
bool reenter_is_inherited(const cJSON *holder, const char *name);

/* Writes the name of the memfd that marks a guard --reenter under the hold with this token. The memfd's link in
 * /proc/PID/fd shows that name. */
void marker_name(char out[MARKER_TEXT], uint64_t token);

#endif

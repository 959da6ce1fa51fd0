/* lokt guard --reenter: finds the hold of an ancestor, so that the command can run under it.
 *
 * The inner guard watches that hold by its token, and ends its job when the hold ends. It also keeps a marker open. A
 * warden that finds the marker in its job keeps its own descriptor, so the hold lasts until the inner job has ended. */
#ifndef TOOLS_REENTER_H
#define TOOLS_REENTER_H

#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

#include "duty.h"

#define MARKER_TEXT 64

/* Waits while an ancestor may hold the request's names and the mount cannot tell, and shortens the request's timeout. Under
 * --grace it also waits for a mount that is down. `mount` and `flag` are those of mount_look(). Returns CODE_OK, also after
 * the timeout, or CODE_ERROR after a message. */
int reenter_await(struct mount *mount, const char *flag, struct request *request, bool quiet);

/* Returns true if this process or an ancestor has a live hold of the request's names, in its mode and of the same user.
 * It then fills in duty::hold, without a descriptor, and `slots`, and opens the marker. For a lease it also
 * sets the label and the TTL of duty::renewer. With `lease` it looks for the lease of the request's label instead. */
bool reenter_find(struct duty *duty, char slots[SLOTS_TEXT], bool lease);

/* Returns true if this process or an ancestor has the hold that `holder` describes in the status of `name`. */
bool reenter_is_inherited(const cJSON *holder, const char *name);

/* Writes the name of the marker of a hold, as the link of its descriptor ends. */
void marker_name(char out[MARKER_TEXT], uint64_t token);

#endif

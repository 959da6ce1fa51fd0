/* lokt guard --reenter: finds the hold of an ancestor, so that the command can run under it.
 *
 * The inner guard watches that hold by its token, and ends its job when the hold ends. It also keeps a marker open. A
 * warden that finds the marker in its job keeps its own descriptor, so the hold lasts until the inner job has ended. */
#ifndef TOOLS_REENTER_H
#define TOOLS_REENTER_H

#include <stdbool.h>
#include <stdint.h>

#include "client/hold.h"
#include "client/mount.h"
#include "client/request.h"

#define MARKER_TEXT 64

/* Returns true if this process or an ancestor has a live hold of the request's names, in its mode and of the same user.
 * It then fills in `hold`, without a descriptor, and `slots`, and opens the marker. */
bool reenter_find(const struct mount *mount, const struct request *request, struct hold *hold,
	char slots[SLOTS_TEXT]);

/* Writes the name of the marker of a hold, as the link of its descriptor ends. */
void marker_name(char out[MARKER_TEXT], uint64_t token);

#endif

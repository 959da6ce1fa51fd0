/* Changes which bytes of a file a hold has locked, and logs each change.
 *
 * In a cluster, a host may fail a request that the engine has already granted, see claim_withdraw(). The engine must then
 * undo that request's gain: the bytes that it newly locked or made exclusive. So a hold remembers its last gain until its
 * owner locks or unlocks again. A change from exclusive to shared is never undone. */
#ifndef CORE_RANGE_CHANGE_H
#define CORE_RANGE_CHANGE_H

#include "core/state/event.h"

struct claim;
struct engine;

/* Locks the bytes that `claim` asks for, as part of the same owner's existing `hold`. Returns OK, ERR_LIMIT or
 * ERR_NO_MEMORY. After an error the hold is unchanged. */
enum err hold_extend(
	struct engine *engine, struct claim *hold, const struct claim *claim, struct effects *fx);

/* Unlocks part of a hold's bytes, and answers the EVENT_UNLOCK. Under version 1 of the rules, which has no byte ranges,
 * the hold keeps all its bytes. */
void hold_trim(
	struct engine *engine, struct claim *hold, const struct event *event, struct effects *fx);

/* Marks the hold to which the withdrawn request `id` has added bytes, so that gain_return() undoes that. Does nothing
 * if the hold's ranges have changed since. */
void gain_withdraw(struct engine *engine, uint64_t id);

/* Restores the byte ranges of the hold that gain_withdraw() has marked, by taking back what the withdrawn request had
 * locked. If `fx` runs out of room, the next call continues. */
void gain_return(struct engine *engine, struct effects *fx);

#endif

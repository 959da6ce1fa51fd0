/* Logged changes to the bytes of a hold on a file: conversions, unlocks of a part, and withdrawals.
 *
 * A host of a cluster may refuse a request that the engine has granted meanwhile, see claim_withdraw(). So a hold with
 * ranges remembers what its last conversion has gained, until its owner's next call. A downgrade cannot be taken back. */
#ifndef CORE_REPAINT_H
#define CORE_REPAINT_H

#include "core/state/event.h"

struct claim;
struct engine;

/* Gives a hold the bytes that a claim of its owner asks for. Returns OK, or with nothing changed ERR_LIMIT or
 * ERR_NO_MEMORY. */
enum err hold_extend(
	struct engine *engine, struct claim *hold, const struct claim *claim, struct effects *fx);

/* Applies an EVENT_UNLOCK that leaves a hold some bytes, and answers it. Under the first rules it changes nothing. */
void hold_trim(
	struct engine *engine, struct claim *hold, const struct event *event, struct effects *fx);

/* Has gain_return() take back the gain of the request with this id, if a hold remembers it. */
void gain_withdraw(struct engine *engine, uint64_t id);

/* Takes back that gain, as far as the effects have room. */
void gain_return(struct engine *engine, struct effects *fx);

#endif

/* Grants or denies queued claims, in the order of their queues. That is the order of arrival, unless place.h changes it. */
#ifndef CORE_QUEUE_H
#define CORE_QUEUE_H

#include "core/state/event.h"
#include "core/state/user.h"

struct claim;
struct engine;
struct lock;

/* Whether this lock's holders leave room for the claim. */
bool lock_compatible(const struct lock *lock, const struct claim *claim);

/* Returns the first waiter that is neither paused nor waits out a cooldown, or NULL. At a pool with named slots it is
 * the first chooser, since the others wait for a slot's own lock. */
const struct claim *lock_first_waiting(const struct lock *lock);

/* Has those told who hold what the claim waits for, where it is the first that waits. */
void holders_notice(struct engine *engine, const struct claim *claim);

/* Whether nobody who holds, and nobody who came earlier, stands in the claim's way. */
bool claim_admissible(const struct engine *engine, const struct claim *claim);

/* The same without the wait after a break, for a hold that was granted before, as by an import. */
bool claim_fits(const struct engine *engine, const struct claim *claim);

/* Grants or refuses the claim if the moment has come; false while it goes on waiting. */
bool claim_settle(struct engine *engine, struct claim *claim, struct effects *fx);

/* Logs the denial of a waiter, and leaves its answer and its end to the caller. Returns true if that added a record. `more` is as
 * record::more. */
bool claim_denial_log(struct engine *engine, const struct claim *claim, enum reason reason,
	const char *more, struct effects *fx);

/* Denies a claim for a limit that its user has reached. */
void claim_deny_limit(
	struct engine *engine, struct claim *claim, enum limit limit, struct effects *fx);

/* Denies a waiter whose time is over: as held or frozen if it was a try, else for its timeout. */
void claim_deny_overdue(struct engine *engine, struct claim *claim, struct effects *fx);

#endif

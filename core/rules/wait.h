/* Ends a wait for a lock without a grant: when a signal interrupts the waiter, its host stops, or its timeout expires. */
#ifndef CORE_WAIT_H
#define CORE_WAIT_H

#include "core/state/event.h"

struct claim;
struct engine;

/* Applies an EVENT_INTERRUPT: answers the waiter with ERR_INTERRUPTED. If the waiter's thread id is known, keeps its
 * place in the queue for GRACE_MS, in case the thread asks again. If the interrupt is because a declaration now excludes
 * the user, answers ERR_DECLARED instead and keeps no place. */
void interrupt(struct engine *engine, const struct event *event, struct effects *fx);

/* Makes all waiters of a host that is stopping expire at the engine's next tick. */
void waits_end(struct engine *engine, const struct event *event);

/* Handles a claim whose timer has fired. The timer is a waiter's timeout, a hold's TTL, or the GRACE_MS for which an
 * interrupted waiter keeps its place. */
void claim_due(struct engine *engine, struct claim *claim, struct effects *fx);

#endif

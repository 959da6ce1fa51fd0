/* Waits that end before their turn: a signal interrupts them, their host stops, or their time is up. */
#ifndef CORE_WAIT_H
#define CORE_WAIT_H

#include "core/state/event.h"

struct claim;
struct engine;

/* Applies an EVENT_INTERRUPT: answers the waiter with ERR_INTERRUPTED. The waiter keeps its place in the queue for
 * GRACE_MS, if its thread is known. A waiter that has lost its right to a declared name gets ERR_DECLARED instead, and
 * keeps no place. */
void interrupt(struct engine *engine, const struct event *event, struct effects *fx);

/* Ends all waits on a host that is stopping, at the next tick. */
void waits_end(struct engine *engine, const struct event *event);

/* Handles a claim whose timer has fired: a waiter's timeout, the GRACE_MS of an interrupted waiter, or a hold's TTL is
 * over. */
void claim_due(struct engine *engine, struct claim *claim, struct effects *fx);

#endif

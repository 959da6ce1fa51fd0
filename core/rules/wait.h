/* Waits that end before their turn: a signal interrupts them, their host stops, or their time is up. */
#ifndef CORE_WAIT_H
#define CORE_WAIT_H

#include "core/state/event.h"

struct claim;
struct engine;

/* Answers a waiter whose wait was interrupted and keeps its place for a while. A waiter that has lost the right
 * gets ERR_DECLARED instead, and keeps no place. */
void interrupt(struct engine *engine, const struct event *event, struct effects *fx);

/* Ends all waits on a host that is stopping, at the next tick. */
void waits_end(struct engine *engine, const struct event *event);

/* The claim's timer has fired: its wait, its grace or its TTL is over. */
void claim_due(struct engine *engine, struct claim *claim, struct effects *fx);

#endif

/* Turns a request for a lock into a claim, and puts the claim in the lock's queue. queue.h then grants or denies the
 * claim. */
#ifndef CORE_ARRIVAL_H
#define CORE_ARRIVAL_H

#include "core/state/event.h"

struct engine;

/* Grants, denies or queues a request for a lock. A request that a signal had interrupted gets its old place in the queue
 * back. */
void acquire(struct engine *engine, const struct event *event, struct effects *fx);

/* Queues a waiter again after a restart. */
void requeue(struct engine *engine, const struct event *event, struct effects *fx);

#endif

/* How a request becomes a claim, and gets its place in the queues. queue.h decides about it from there. */
#ifndef CORE_ARRIVAL_H
#define CORE_ARRIVAL_H

#include "core/state/event.h"

struct engine;

/* Grants, denies or queues a new request, or puts an interrupted one back into its place. */
void acquire(struct engine *engine, const struct event *event, struct effects *fx);

/* Puts somebody who waited before a restart into the queue again. */
void requeue(struct engine *engine, const struct event *event, struct effects *fx);

#endif

/* Rules out a deadlock cheaply, so that most waiters need no full search for one.
 *
 * The full search follows what a waiter waits for, through whole queues. This test goes the other way: it starts at the
 * holds of the waiter's process, and visits once each lock whose waiters may depend on them. It never rules out a cycle
 * that the full search would find. */
#ifndef CORE_DEPENDENTS_H
#define CORE_DEPENDENTS_H

#include <stdbool.h>

#define DEPTH_MAX 32 /* the most waiters in a deadlock that can be detected */

struct engine;
struct kept;

/* Returns false if the waiter `origin->claim` is certainly not waiting for its own process, even through other waiters.
 * `origin` lists that process's holds. A result of true means that the full search for a deadlock must decide. */
bool dependents_include_self(struct engine *engine, const struct kept *origin);

#endif

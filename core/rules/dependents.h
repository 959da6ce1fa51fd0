/* A quick test that spares most waiters the search for a deadlock.
 *
 * The search follows what a waiter waits for, through whole queues. This test goes the other way, from the holds of the
 * waiter's process to the locks whose waiters may depend on them, and visits each lock once. It never rules out a cycle
 * that the search would find, so it changes no decision. */
#ifndef CORE_DEPENDENTS_H
#define CORE_DEPENDENTS_H

#include <stdbool.h>

#define DEPTH_MAX 32 /* waiters in a cycle */

struct engine;
struct kept;

/* Returns false if the waiter of `origin` cannot be waiting for one of those holds, not even through other waiters. */
bool dependents_include_self(struct engine *engine, const struct kept *origin);

#endif

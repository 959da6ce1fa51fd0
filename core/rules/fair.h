/* Orders the queue of a name that is declared `fair`. The next request of each user stands at the front, and the user who holds
 * the fewest slots of that name comes first. Equal users keep their order, and a user's following request joins behind them, so
 * they take turns. Waiters that were put first stay before all of them.
 *
 * The order of the queue is the only state. A named slot has no order of its own, since all its waiters are in its pool's queue. */
#ifndef CORE_FAIR_H
#define CORE_FAIR_H

struct engine;

/* Brings each fair queue in engine::unsorted into that order, and empties that list. Returns true if a waiter has moved.
 * Without memory a queue stays as it is. */
bool fair_arrange(struct engine *engine);

#endif

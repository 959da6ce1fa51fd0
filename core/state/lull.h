/* The second after a break, in which the broken job may still be running, so that no other job may start on its names.
 *
 * A hold of `lokt guard` has a descriptor, whose close ends the wait early; see claim_dying_begin(). A lull is the wait
 * without one. It follows each break of a lease, because nobody knows who works under a lease. A new server also has one for
 * each break of the last second, unless a checkpoint has come since.
 *
 * A lull is in no checkpoint. So in a cluster it changes no decision, and the next holder's host delays its answer instead;
 * see host_grant_due_ns(). */
#ifndef CORE_LULL_H
#define CORE_LULL_H

#include "claim.h"

#define DYING_MS 1000 /* the longest that a break waits for `lokt guard` to kill its job */

struct lull {
	struct tree_node by_name; /* engine::lulls */
	struct timer timer;       /* engine::lull_ends; not armed until lulls_recover() */
	int64_t wall_ms;          /* of a replayed break */
	bool queues;              /* waiters stay in the queue meanwhile, as on a single host */
	char name[];
};

/* Begins a lull at each name of a claim that is broken now. `queues` is as in struct lull. */
void lulls_begin(struct engine *engine, const struct claim *claim, bool queues);

/* Puts off the end of the lulls that the break in `record` has begun. */
void lulls_extend(struct engine *engine, const struct record *record, uint64_t until_ns);

/* Notes a break of this claim that the log shows at `wall_ms`. Returns false if there is no memory. */
bool lulls_replay(struct engine *engine, const struct claim *claim, int64_t wall_ms);

/* Gives the replayed breaks the rest of their second, unless a reboot has ended all jobs. */
void lulls_recover(struct engine *engine, bool same_boot);

/* Ends a lull, and has the queues looked at that it has held up. */
void lull_end(struct engine *engine, struct lull *lull);

/* Ends the lulls with the nearest deadline. They end together, or a try at a pool would fail while its slot still has one. */
void lulls_end_next(struct engine *engine);

/* Returns true if a name has a lull that keeps its waiters in the queue. */
bool lull_blocks(const struct engine *engine, const char *name);

/* Returns when the lull of a name ends, on CLOCK_MONOTONIC, or 0 if it has none. */
uint64_t lull_until_ns(const struct engine *engine, const char *name);

/* The order of engine::lulls. */
int lull_compare(const void *name, const struct tree_node *node);

#endif

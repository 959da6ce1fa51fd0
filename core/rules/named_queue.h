/* The queue of a pool with named slots. state/named.h says which slots a pool has.
 *
 * A request for such a pool or for one of its slots is a claim on the pool's name too, so the pool's queue has them all in
 * one order. That name blocks nobody. A waiter is in the queue of each slot that it names. If it needs further slots
 * (link::need), it is a *chooser*, and holds back that many free ones from all who came later, unless it is frozen. Its grant
 * adds the chosen slots to the claim, which is an ordinary group from then on. */
#ifndef CORE_NAMED_QUEUE_H
#define CORE_NAMED_QUEUE_H

#include "core/state/event.h"

struct claim;
struct engine;
struct link;
struct lock;

/* Adds the pool of each slot to the names of a spec, and lists those that are pools as record::pools does. Returns OK,
 * ERR_INVALID if the options do not suit the names, or ERR_TOO_LONG if the names of the hold would exceed SPEC_MAX. */
enum err named_complete(const struct engine *engine, struct spec *spec, char pools[SPEC_MAX + 1]);

/* Steps through the choosers of a pool that are not paused, in the order of its queue. Begin with NULL. Returns NULL at the end. */
struct link *chooser_after(const struct lock *pool, const struct link *link);

/* Returns true if a chooser holds back free slots. */
bool chooser_holds_back(const struct engine *engine, const struct claim *claim);

/* Returns true if the waiters before a claim leave it enough slots of the pool at `link`. */
bool named_fits(const struct engine *engine, const struct link *link);

/* Returns an upper bound of the free slots that are left for a chooser that goes on waiting, and for all waiters behind it. */
uint64_t named_left(const struct engine *engine, const struct link *link);

/* Has the queues of the free slots of a pool looked at, since a chooser may have held their waiters back. */
void named_wake(struct engine *engine, const struct lock *pool);

/* Returns how many names the grant of a waiter adds to it. */
uint32_t named_needs(const struct claim *claim);

/* Adds the chosen slots to a waiter that fits. Returns OK, or ERR_TOO_LONG or ERR_NO_MEMORY, after which the claim has to be
 * denied. */
enum err named_choose(struct engine *engine, struct claim *claim);

/* Returns how many slots a claim has or needs of the pool at `link`. */
uint32_t named_count(const struct link *link);

/* Returns the lease that a waiter with `reenter` has already, or NULL. */
struct claim *named_lease(const struct engine *engine, const struct claim *claim);

#endif

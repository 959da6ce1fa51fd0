/* Leases: holds that no descriptor has, on the same names as the others, for steps that are separate
 * processes. A user and a label own one, and have at most one on a name; its TTL is on CLOCK_BOOTTIME. */
#ifndef CORE_LEASE_H
#define CORE_LEASE_H

#include "core/state/event.h"

struct claim;
struct engine;
struct lock;

/* Answers a waiting claim by renewing the lease that its label has already, if it asks for that. Returns false otherwise. */
bool lease_reenter(struct engine *engine, struct claim *claim, struct effects *fx);

/* Answers the waiters with `reenter` whose label has got the lease meanwhile. Returns false if the effects are full.
 *
 * A waiter in a cooldown is answered only here. Full effects make a queue run again from its start, so claim_settle() would
 * answer it earlier on one host than on another. */
bool reentries_run(struct engine *engine, struct lock *lock, struct effects *fx);

/* What the owner of a lease, or somebody who would be, wants of it; see EVENT_LEASE_*. */
void lease_open(struct engine *engine, const struct event *event, struct effects *fx);
void lease_renew(struct engine *engine, const struct event *event, struct effects *fx);
void lease_remove(struct engine *engine, const struct event *event, struct effects *fx);

/* Moves every lease to the time it should end by the wall clock: another boot has begun. */
void leases_by_wall(struct engine *engine);

/* Has reentries_run() look at the queue of a new lease. */
void lease_granted(const struct claim *lease);

/* Returns the lease of another user that an admin's EVENT_LEASE_REMOVE breaks: the only one with the given label, or the only one
 * of all. Returns NULL if there is none. accident_check() refuses such a request first; the rule stays for older
 * hosts and stored logs. */
struct claim *lease_to_break(const struct engine *engine, const struct event *event);

#endif

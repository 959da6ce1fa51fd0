/* The owners of locks on a file: which claims are theirs, and which holds are in their way. */
#ifndef CORE_PARTY_H
#define CORE_PARTY_H

#include "core/state/claim.h"

/* A holder or a caller. */
struct party {
	uint32_t host;
	enum hold_kind kind;
	enum mode mode;
	struct locker locker;
};

/* Return the party of a claim on a file, and that of a request. */
struct party party_of(const struct claim *claim);
struct party party_of_event(const struct event *event);

/* Returns true if a hold was first taken through the party's open file. */
bool party_has_handle(const struct claim *hold, struct party party);

/* Returns true if the party is the owner of a hold that is not about to end. */
bool party_owns(const struct claim *hold, struct party party);

/* Returns true if a hold is the party's own. Some programs take both kinds of lock through one open file, to be safe on
 * every system. They must not wait for themselves. */
bool party_shares(const struct claim *hold, struct party party);

/* Returns the party's key in the facet BY_OWNER. */
uint64_t party_key(struct party party);

/* Returns the hold of an owner, or NULL. */
struct claim *party_hold(const struct lock *lock, struct party party);

/* Returns true if a waiter's owner has another claim among the holders, or with `waits` among the waiters. Many owners of
 * fcntl(2) may share an open file, so their search asks for that of flock(2) alone. */
bool party_has_more(const struct claim *claim, bool waits);

/* Returns true if a hold keeps the party waiting. */
bool party_conflicts(const struct claim *hold, struct party party);

/* Returns the first hold that conflicts with a party, or NULL. */
struct claim *party_blocker(const struct lock *lock, struct party party);

#endif

/* Indexes the holders and waiters of one lock, so that a search need not visit them all.
 *
 * The index is only a cache. Each search first adds any claims that are missing under the index_key that it uses. If the
 * lock has a single claim or memory is short, the search walks the lock's whole list instead. So the caller must check
 * that each returned claim really matches. */
#ifndef CORE_INDEX_H
#define CORE_INDEX_H

#include "event.h"

struct claim;
struct link;
struct lock;

/* The property by which a search looks up claims. */
enum index_key {
	BY_TOKEN,
	BY_PROCESS, /* key: process_key(); omits leases that are identified by their label */
	BY_LEASE,   /* key: always 0, which finds all leases */
	BY_LABEL,   /* key: label_key() of a lease's label */
	BY_OWNER,   /* key: owner_key(), for the owner of a flock(2) or fcntl(2) lock */
	BY_HANDLE,  /* key: handle_key(), for the open file through which a file was locked */
	BY_SLOT,    /* key: each slot number that a hold has in a pool */
	BY_SHARED,  /* key: the first byte of each shared range; see index_clash() */
	BY_EXCLUSIVE,
	WAITERS_BY_LABEL, /* from here on the search is among waiters, not holders */
	WAITERS_BY_OWNER,
	WAITERS_BY_HANDLE,
	WAITERS_BY_NEED, /* key: always 0, which finds those at a pool with link::need */
	WAITERS_BY_USER, /* key: the uid */
	INDEX_KEYS
};

/* Each of these computes a `key` for index_after(). Different inputs may give the same key. For owner_key(), the owner
 * of a flock(2) lock is the open file, and the owner of an fcntl(2) lock is locker::owner. */
uint64_t process_key(struct process_id process);
uint64_t label_key(const char *label);
uint64_t owner_key(uint32_t host, enum hold_kind kind, const struct locker *locker);
uint64_t handle_key(uint32_t host, const struct locker *locker);

/* Iterates over the claims that may match `key`. Pass NULL as `link` first, then the previous result. Returns NULL at
 * the end. Holders come in the order of the lock's list. */
struct link *index_after(
	const struct lock *lock, enum index_key by, uint64_t key, const struct link *link);

/* Returns the n-th free slot number of a pool, counting from 0. If the index lacks some holds, the result may be too
 * low, so the caller must check that the slot is free. */
uint32_t index_slot_free(const struct lock *lock, uint32_t n);

/* The parameters of a search for a hold that conflicts with a byte range. */
struct clash {
	struct range range;
	/* Returns true if the hold matches. The function must check for itself that the ranges conflict. */
	bool (*test)(const struct claim *hold, const void *context);
	const void *context;
};

/* Returns the first holder for which `clash->test` returns true, or NULL. */
struct claim *index_clash(const struct lock *lock, const struct clash *clash);

/* index_block() attaches a waiter to a held range that blocks it, if the index finds one. The waiter then counts as
 * blocked, without another search, until that range changes or index_unblock() is called. */
void index_block(struct claim *waiter, const struct clash *clash);
void index_unblock(struct claim *waiter);

/* claim_is_blocked() returns true if index_block() has attached the waiter to a range that blocks it. lock_is_blocked()
 * returns true if that is so for every waiter of the lock. */
bool claim_is_blocked(const struct claim *waiter);
bool lock_is_blocked(const struct lock *lock);

/* Removes a claim from the index. Call this before the claim leaves the lock's list of holders or waiters, before one
 * of the claim's keys changes, and before all its ranges are replaced. */
void index_leave(struct link *link);

/* Changes link::order of a waiter. */
void index_reorder(struct link *link, uint64_t order);

/* Update the index for `count` ranges of a hold, starting at index `from`. Call index_ranges_leave() for the old ranges
 * before a change, and index_ranges_enter() for the new ranges afterwards. */
void index_ranges_leave(struct link *link, uint32_t from, uint32_t count);
void index_ranges_enter(struct link *link, uint32_t from, uint32_t count);

#endif

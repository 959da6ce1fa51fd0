/* See file_lock.h. */
#include "file_lock.h"

#include "core/base/precondition.h"
#include "core/state/index.h"
#include "core/state/state.h"
#include "hold.h"
#include "queue.h"
#include "range_change.h"

/* The owner of a lock on a file, with the mode and the bytes that the owner has requested. The owner of a flock(2) lock is the
 * open file. The owner of an fcntl(2) lock is the process or open file that the kernel names in locker::owner. */
struct file_owner {
	uint32_t host;
	enum hold_kind kind;
	enum mode mode;
	struct locker locker;
};

static struct file_owner file_owner_of(const struct claim *claim)
{
	precondition(hold_is_on_file(claim->kind));
	return (struct file_owner){
		claim->process.host, claim->kind, claim->mode, *claim_locker(claim)};
}

static struct file_owner file_owner_of_event(const struct event *event)
{
	return (struct file_owner){event->who.process.host, event->hold,
		event->spec ? event->spec->mode : MODE_EXCLUSIVE, event->locker};
}

/* Returns true if the hold was first taken through the same open file that `owner` uses. */
static bool file_owner_has_handle(const struct claim *hold, struct file_owner owner)
{
	return hold->process.host == owner.host &&
		claim_locker(hold)->handle == owner.locker.handle;
}

/* Returns true if the hold belongs to `owner` and is not about to end. */
static bool file_owner_owns(const struct claim *hold, struct file_owner owner)
{
	if (hold->kind != owner.kind || hold->process.host != owner.host || hold->ends)
		return false;
	return hold->kind == HOLD_FLOCK ? file_owner_has_handle(hold, owner)
					: claim_locker(hold)->owner == owner.locker.owner;
}

/* Returns true if the hold belongs to `owner`, or is the other kind of lock on the same open file. Some programs take
 * both a flock(2) and an fcntl(2) lock for portability, and must not block themselves. */
static bool file_owner_shares(const struct claim *hold, struct file_owner owner)
{
	return hold->kind == owner.kind ? file_owner_owns(hold, owner)
					: file_owner_has_handle(hold, owner);
}

/* Returns the key under which index_after() finds the owner's claims with BY_OWNER. */
static uint64_t file_owner_key(struct file_owner owner)
{
	return owner_key(owner.host, owner.kind, &owner.locker);
}

/* Returns the owner's hold on `lock`, or NULL if the owner has none. */
static struct claim *file_owner_hold(const struct lock *lock, struct file_owner owner)
{
	const uint64_t key = file_owner_key(owner);

	for (const struct link *link = NULL; (link = index_after(lock, BY_OWNER, key, link));)
		if (file_owner_owns(link_claim(link), owner))
			return link_claim(link);
	return NULL;
}

/* Returns true if the owner of `asker` has another claim with this key. */
static bool own_find(const struct claim *asker, enum index_key by, uint64_t key)
{
	const struct lock *lock = asker->link[0].lock;

	for (const struct link *link = NULL; (link = index_after(lock, by, key, link));)
		if (link_claim(link) != asker &&
			file_owner_shares(link_claim(link), file_owner_of(asker)))
			return true;
	return false;
}

/* Returns true if the owner of `claim` has another claim on the file: a waiting claim if `waits` is true, else a hold.
 * The other kind of lock (flock(2) or fcntl(2)) on the same open file counts too. */
static bool file_owner_has_more(const struct claim *claim, bool waits)
{
	const struct file_owner owner = file_owner_of(claim);
	const enum index_key by_owner = waits ? WAITERS_BY_OWNER : BY_OWNER;

	if (owner.kind == HOLD_FLOCK)
		return own_find(claim, waits ? WAITERS_BY_HANDLE : BY_HANDLE,
			handle_key(owner.host, &owner.locker));
	return own_find(claim, by_owner, file_owner_key(owner)) ||
		own_find(claim, by_owner, owner_key(owner.host, HOLD_FLOCK, &owner.locker));
}

/* Returns true if the hold blocks the owner's request: the ranges conflict, and the hold is another owner's.
 * A converted hold keeps its open file. So that one counts against the other kind of lock, and not the caller's. */
static bool file_owner_conflicts(const struct claim *hold, struct file_owner owner)
{
	precondition(hold->token != 0);
	if (!ranges_clash(&claim_extent(hold)->ranges, range_of(&owner.locker, owner.mode)))
		return false;
	const struct claim *own =
		hold->kind == owner.kind ? NULL : file_owner_hold(hold->link[0].lock, owner);

	return !file_owner_shares(hold, own ? file_owner_of(own) : owner);
}

static bool conflicts_with(const struct claim *hold, const void *owner)
{
	return file_owner_conflicts(hold, *(const struct file_owner *)owner);
}

/* Returns the first hold on `lock` that blocks the owner's request, or NULL. */
static struct claim *file_owner_blocker(const struct lock *lock, struct file_owner owner)
{
	return index_clash(
		lock, &(struct clash){range_of(&owner.locker, owner.mode), conflicts_with, &owner});
}

bool file_fits(const struct claim *claim)
{
	return !file_owner_blocker(claim->link[0].lock, file_owner_of(claim));
}

static bool file_conflicts(const struct claim *hold, const struct claim *claim)
{
	return file_owner_conflicts(hold, file_owner_of(claim));
}

bool file_has_room(const struct claim *hold, struct range range)
{
	struct file_owner owner = file_owner_of(hold);

	owner.mode = range.mode;
	owner.locker.start = range.start;
	owner.locker.tail = range.tail;
	return !file_owner_blocker(hold->link[0].lock, owner);
}

bool file_passes(const struct claim *claim)
{
	const struct lock *lock = claim->link[0].lock;

	return lock->partial && (claim->partial || file_owner_has_more(claim, false));
}

bool file_delays(const struct claim *hold, const struct claim *claim)
{
	const struct list *first = &claim->link[0].lock->waiters, *at = &claim->link[0].place;

	if (file_passes(claim))
		return file_conflicts(hold, claim);
	for (; at != first; at = at->prev)
		if (claim_at(at)->state == CLAIM_WAITING && file_conflicts(hold, claim_at(at)))
			return true;
	return false;
}

/* Returns the hold that an owner has lost last, or NULL. */
static struct claim *lost_find(const struct lock *lock, struct file_owner owner)
{
	for (const struct list *at = lock->lost.prev; at != &lock->lost; at = at->prev)
		if (file_owner_owns(claim_at(at), owner))
			return claim_at(at);
	return NULL;
}

bool file_bars(const struct claim *claim)
{
	const struct lock *lock = claim->link[0].lock;
	const struct claim *lost = lock->partial ? lost_find(lock, file_owner_of(claim)) : NULL;

	return lost && (lost->partial || claim->partial);
}

struct claim *file_own_hold(const struct claim *claim)
{
	return hold_is_on_file(claim->kind)
		? file_owner_hold(claim->link[0].lock, file_owner_of(claim))
		: NULL;
}

/* Returns the place right behind another waiter of a claim's owner, or NULL. The two get the lock together. */
static struct list *place_of(struct lock *lock, const struct claim *claim)
{
	const struct file_owner owner = file_owner_of(claim);

	if (!file_owner_has_more(claim, true))
		return NULL;
	list_each(item, following, &lock->waiters)
		if (claim_at(item) != claim && claim_at(item)->state == CLAIM_WAITING &&
			file_owner_shares(claim_at(item), owner))
			return following;
	return NULL;
}

/* Ends the lost holds of an owner that gives up a later hold. They would fence it again. They cannot end with the grant
 * of that hold, because a grant may be undone. */
static void fences_end(struct engine *engine, const struct claim *hold, const struct event *event)
{
	precondition(hold->state == CLAIM_HELD);
	list_each(item, following, &hold->link[0].lock->lost) {
		if (file_owner_owns(claim_at(item), file_owner_of(hold)))
			hold_end_soon(engine, claim_at(item), event);
	}
}

void file_enter(
	struct engine *engine, struct claim *claim, const struct event *event, struct effects *fx)
{
	struct link *link = &claim->link[0];
	struct claim *own = file_own_hold(claim);
	const bool fits = lock_compatible(link->lock, claim);
	struct list *place;

	precondition(claim->state == CLAIM_WAITING);
	if (claim->partial)
		return;
	if (own && !fits && claim->kind == HOLD_FLOCK) {
		fences_end(engine, own, event);
		hold_end(engine, own, (struct parting){0}, fx);
	}
	if (file_owner_has_more(claim, false) || (fits && family_hold(link->lock, event)))
		place = link->lock->waiters.next;
	else
		place = place_of(link->lock, claim);
	if (place && place != &link->place) {
		list_remove(&link->place);
		list_add_before(place, &link->place);
	}
}

/* Within one kind of lock, a conflict depends on no third claim. */
static bool always_conflicts(const struct claim *hold, const void *waiter)
{
	return hold->kind == ((const struct claim *)waiter)->kind && file_conflicts(hold, waiter);
}

/* Settles a waiter, or notes a range that blocks it. A lost hold, a freeze or a later request can end a wait without a change
 * to that range. */
static bool waiter_settle(struct engine *engine, struct claim *claim, struct effects *fx)
{
	const bool blocked = claim_is_blocked(claim);

	if (blocked && list_empty(&claim->link[0].lock->lost))
		return false;
	if (claim_settle(engine, claim, fx))
		return true;
	if (!blocked && claim->frozen_wait && !claim->latest)
		index_block(claim, &(struct clash){claim_range(claim), always_conflicts, claim});
	return false;
}

bool file_run(struct engine *engine, struct lock *lock, struct effects *fx)
{
	for (struct list *at = lock->waiters.next; lock->partial && at != &lock->waiters;) {
		struct claim *claim = claim_at(at);

		if (!effects_room(fx))
			return false;
		if (lock_is_blocked(lock) && list_empty(&lock->lost))
			break;
		if (claim->state == CLAIM_WAITING && waiter_settle(engine, claim, fx))
			at = &lock->waiters;
		at = at->next;
	}
	return true;
}

void file_convert(
	struct engine *engine, struct claim *hold, struct claim *claim, struct effects *fx)
{
	precondition(hold->state == CLAIM_HELD && !hold->ends);
	precondition(claim->state == CLAIM_WAITING && claim->link[0].lock == hold->link[0].lock);
	const enum err err = hold_extend(engine, hold, claim, fx);

	if (err != OK) {
		claim_deny(engine, claim, err, err == ERR_LIMIT ? REASON_LIMIT : REASON_NONE,
			limit_member(LIMIT_HOLDS), fx);
		return;
	}
	if (hold->process.host) /* see claim_withdraw() */
		hold->renewals++;
	effects_answer(fx, claim->request, claim->id, OK);
	/* The answer depends on the last line about the hold, which may be that of another thread. */
	for (size_t i = 0; i < fx->n_records; i++)
		if (fx->records[i].token == hold->token && fx->records[i].kind != RECORD_UNLOCK)
			fx->answers[fx->n_answers - 1].record = (int)i;
	claim_destroy(engine, claim);
}

/* Returns true if an EVENT_UNLOCK ends this hold. Closing some other descriptor lifts no fence of a whole file. That of
 * ranges ends with it, as they would have: it bars their owner's new locks, and a child may keep the open file for long. */
static bool is_unlocked(const struct claim *hold, const struct event *event)
{
	if (event->unlock == UNLOCK_RELEASE)
		return file_owner_has_handle(hold, file_owner_of_event(event));
	return file_owner_owns(hold, file_owner_of_event(event)) &&
		(event->unlock == UNLOCK_CALL || hold->state == CLAIM_HELD || hold->partial);
}

/* Steps through the holds on a file that may have this key, then through all lost ones. Begin with NULL. Returns NULL at the end. */
static struct claim *hold_after(
	const struct lock *lock, enum index_key by, uint64_t key, const struct claim *hold)
{
	if (!lock)
		return NULL;
	const bool lost = hold && hold->state == CLAIM_LOST;
	const struct link *link =
		lost ? NULL : index_after(lock, by, key, hold ? hold->link : NULL);
	const struct list *next = lost ? hold->link[0].place.next : lock->lost.next;

	precondition(link || next == &lock->lost || claim_at(next)->state == CLAIM_LOST);
	if (link)
		return link_claim(link);
	return next == &lock->lost ? NULL : claim_at(next);
}

/* The same for the holds that an EVENT_UNLOCK may end. */
static struct claim *unlocked_after(
	const struct lock *lock, const struct event *event, const struct claim *hold)
{
	const struct file_owner caller = file_owner_of_event(event);

	return event->unlock == UNLOCK_RELEASE
		? hold_after(lock, BY_HANDLE, handle_key(caller.host, &caller.locker), hold)
		: hold_after(lock, BY_OWNER, file_owner_key(caller), hold);
}

/* Returns the hold, held or lost, that keeps some bytes after an EVENT_UNLOCK. Returns NULL if it ends whole holds. */
static struct claim *hold_to_trim(const struct lock *lock, const struct event *event)
{
	const struct file_owner caller = file_owner_of_event(event);
	const struct range range = range_of(&event->locker, MODE_EXCLUSIVE);

	if (!lock || event->unlock != UNLOCK_CALL || !range_is_part(range))
		return NULL;
	struct claim *hold = file_owner_hold(lock, caller);

	if (!hold && !(hold = lost_find(lock, caller)))
		return NULL;
	const struct range_splice splice =
		range_splice_plan(&claim_extent(hold)->ranges, range, false);

	return range_splice_count(&claim_extent(hold)->ranges, &splice) ? hold : NULL;
}

void file_unlock(struct engine *engine, const struct event *event, struct effects *fx)
{
	const struct lock *lock = lock_of_file(engine, event->locker.file);
	struct claim *trimmed = hold_to_trim(lock, event);

	if (trimmed) {
		hold_trim(engine, trimmed, event, fx);
		return;
	}
	for (struct claim *hold = NULL; (hold = unlocked_after(lock, event, hold));)
		if (is_unlocked(hold, event)) {
			hold_end_soon(engine, hold, event);
			if (hold->state == CLAIM_HELD)
				fences_end(engine, hold, event);
		}
	holds_end(engine, fx);
	if (event->unlock != UNLOCK_RELEASE)
		effects_answer(fx, event->request, event->id, OK);
}

bool file_has_locks(const struct engine *engine, const struct event *event)
{
	const struct lock *lock = lock_of_file(engine, event->locker.file);
	const struct claim *trimmed = hold_to_trim(lock, event);

	if (trimmed)
		return ranges_clash(
			&claim_extent(trimmed)->ranges, range_of(&event->locker, MODE_EXCLUSIVE));
	for (const struct claim *hold = NULL; (hold = unlocked_after(lock, event, hold));)
		if (is_unlocked(hold, event))
			return true;
	return false;
}

uint64_t file_blocker(const struct engine *engine, const struct event *event)
{
	const struct lock *lock = lock_of_file(engine, event->locker.file);
	const struct claim *hold =
		lock ? file_owner_blocker(lock, file_owner_of_event(event)) : NULL;

	return hold ? hold->id : 0;
}

struct range file_blocker_range(const struct engine *engine, const struct event *event)
{
	const struct claim *hold = claim_find(engine, file_blocker(engine, event));

	precondition(hold && hold->state == CLAIM_HELD);
	return *ranges_clash(&claim_extent(hold)->ranges,
		range_of(&event->locker, file_owner_of_event(event).mode));
}

bool file_fenced(const struct engine *engine, uint32_t host, const struct locker *locker)
{
	const struct lock *lock = lock_of_file(engine, locker->file);

	if (!lock)
		return false;
	list_each(item, following, &lock->lost)
		if (claim_at(item)->process.host == host &&
			extent_has_handle(claim_at(item), locker->handle) &&
			!file_own_hold(claim_at(item)))
			return true;
	return false;
}

bool file_contended(const struct engine *engine, uint64_t file)
{
	const struct lock *lock = lock_of_file(engine, file);

	return lock && lock->waiting > 0;
}

size_t file_holds_of(const struct engine *engine, uint64_t file, struct process_id process,
	uint64_t *ids, size_t room)
{
	const struct lock *lock = lock_of_file(engine, file);
	size_t count = 0;

	for (const struct claim *hold = NULL;
		count < room && (hold = hold_after(lock, BY_PROCESS, process_key(process), hold));)
		if (process_same(hold->process, process))
			ids[count++] = hold->id;
	return count;
}

struct process_id file_adopt(struct engine *engine, uint32_t host, const struct locker *locker)
{
	const struct lock *lock = lock_of_file(engine, locker->file);
	struct process_id process = {0};

	for (struct claim *hold = NULL;
		(hold = hold_after(lock, BY_HANDLE, handle_key(host, locker), hold));)
		if (file_owner_has_handle(
			    hold, (struct file_owner){.host = host, .locker = *locker})) {
			hold->orphan = ORPHAN_NOT;
			process = hold->process;
		}
	return process;
}

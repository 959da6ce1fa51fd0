/* See queue.h. First come, first served; a waiter that is paused or waits out a cooldown is passed over. */
#include "queue.h"

#include <string.h>

#include "cooldown.h"
#include "core/base/path.h"
#include "core/state/denial.h"
#include "declare.h"
#include "file_lock.h"
#include "freeze.h"
#include "hold.h"
#include "jobs.h"
#include "lease.h"
#include "range_change.h"
#include "slot.h"
#include "core/state/state.h"
#include "vacancy.h"

bool lock_compatible(const struct lock *lock, const struct claim *claim)
{
	if (lock->holding == 0)
		return true;
	if (lock->file)
		return file_fits(claim);
	const struct claim *holder = claim_at(lock->holders.next);
	const uint64_t further = (uint64_t)lock->further + claim->take - 1;

	if (claim->mode == MODE_SHARED)
		return holder->mode == MODE_SHARED;
	return holder->mode == MODE_EXCLUSIVE && further + lock->holding < claim->slots;
}

const struct claim *lock_first_waiting(const struct lock *lock)
{
	list_each(item, following, &lock->waiters) {
		const struct claim *claim = claim_at(item);

		if (claim->state == CLAIM_WAITING && !claim_cools(claim))
			return claim;
	}
	return NULL;
}

/* Returns true if no earlier waiter holds a claim back at one of its names. With `passes` a frozen one does not. */
static bool is_next(const struct engine *engine, const struct link *link, bool passes)
{
	if (!passes)
		return lock_first_waiting(link->lock) == link_claim(link);
	for (const struct list *at = link->lock->waiters.next; at != &link->place; at = at->next) {
		const struct claim *earlier = claim_at(at);

		if (earlier->state == CLAIM_WAITING && !claim_cools(earlier) &&
			!claim_frozen(engine, earlier))
			return false;
	}
	return true;
}

bool claim_admissible(const struct engine *engine, const struct claim *claim)
{
	const bool passes = claim_passes(engine, claim);

	if (claim_cools(claim))
		return false;
	for (uint32_t i = 0; i < claim->links; i++) {
		const struct lock *lock = claim->link[i].lock;

		if (!lock_compatible(lock, claim) ||
			(!is_next(engine, &claim->link[i], passes) && !file_passes(claim)) ||
			(claim->kind == HOLD_LEASE &&
				lease_labelled(lock, claim->user->uid, claim->owner)))
			return false;
	}
	return true;
}

/* Notes in the line of a grant whether it passed a freeze. A hold has no pass, as on a host that loads it. */
static void pass_spend(struct engine *engine, struct claim *claim, struct record *record)
{
	if (claim_passes(engine, claim))
		strcpy(record->label, claim_pass(claim)->label);
	engine->passes -= claim->has_pass;
	claim->has_pass = false;
}

static void grant(struct engine *engine, struct claim *claim, struct effects *fx)
{
	const uint64_t now_ns = engine->now.mono_ns;
	/* A tick may be older than the request. */
	const uint64_t waited_ns = now_ns > claim->queued_ns ? now_ns - claim->queued_ns : 0;

	slots_assign(engine, claim);
	claim_set_state(engine, claim, CLAIM_HELD);
	claim->token = engine->next_token++;
	claim->acquired_ns = claim_clock(claim, &engine->now);
	claim->acquired_wall_ms = engine->now.wall_ms;
	claim_arm(engine, claim);
	if (claim->kind == HOLD_LEASE)
		lease_granted(claim);
	engine->counters.grants++;

	struct record *record = claim_record(claim, fx, RECORD_ACQUIRE, &engine->now);

	record->waited_ms = waited_ns / 1000000;
	record->at_ns = claim->acquired_ns;
	record->latest = claim->latest && engine->settings.rules >= 4;
	pass_spend(engine, claim, record);
	record->every_ms = claim->every_ms;
	if (claim->every_ms)
		cooldown_granted(engine, claim->link[0].lock->cooldown, record);
	effects_answer_logged(fx, claim->request, claim->id, OK);
	if (claim->kind != HOLD_OPEN)
		claim->request = NULL;
}

/* Returns the token of the cooldown for which a claim is denied, or 0. */
static uint64_t denial_cooldown(
	const struct engine *engine, const struct claim *claim, enum reason reason)
{
	if (engine->settings.rules < 3 || !claim->every_ms ||
		(reason != REASON_HELD && reason != REASON_TIMEOUT))
		return 0;
	for (uint32_t i = 0; i < claim->links; i++)
		if (claim->link[i].lock->cooldown)
			return claim->link[i].lock->cooldown->token;
	return 0;
}

void claim_deny(struct engine *engine, struct claim *claim, enum err err, enum reason reason,
	const char *more, struct effects *fx)
{
	char names[SPEC_MAX + 1];
	struct actor who = {.process = claim->process,
		.tid = claim->tid,
		.uid = claim->user->uid,
		.owner = claim->owner};
	const bool timed = reason == REASON_TIMEOUT && engine->settings.rules >= 4;
	const uint64_t waited_ms = timed ? claim_age_ms(claim, &engine->now) : 0;

	claim_names(claim, names);
	const bool logged = reason != REASON_NONE &&
		deny_for(engine, names, &who, reason, denial_cooldown(engine, claim, reason),
			waited_ms, more, fx);

	if (claim->state == CLAIM_WAITING && logged)
		effects_answer_logged(fx, claim->request, claim->id, err);
	else if (claim->state == CLAIM_WAITING)
		effects_answer(fx, claim->request, claim->id, err);
	claim_destroy(engine, claim);
}

/* Denies a claim for a limit that its user has reached. */
static void claim_deny_limit(
	struct engine *engine, struct claim *claim, enum limit limit, struct effects *fx)
{
	claim_deny(engine, claim, ERR_LIMIT, REASON_LIMIT, limit_member(limit), fx);
}

/* Grants the claim, or denies it if a limit is reached or the log has reserved no more tokens. */
static void grant_or_deny(struct engine *engine, struct claim *claim, struct effects *fx)
{
	const bool lease = claim->kind == HOLD_LEASE;
	const uint32_t leases = lease + (claim->every_ms && !claim->link[0].lock->cooldown);

	if (engine_tokens_left(engine) == 0)
		claim_deny(engine, claim, ERR_LOG, REASON_NONE, NULL, fx);
	else if (!lease && !user_may(engine, claim->user, LIMIT_HOLDS, 1))
		claim_deny_limit(engine, claim, LIMIT_HOLDS, fx);
	else if (leases && !user_may(engine, claim->user, LIMIT_LEASES, leases))
		claim_deny_limit(engine, claim, LIMIT_LEASES, fx);
	else if (claim->every_ms && !cooldown_begin(engine, claim))
		claim_deny(engine, claim, ERR_NO_MEMORY, REASON_NONE, NULL, fx);
	else
		grant(engine, claim, fx);
}

bool claim_settle(struct engine *engine, struct claim *claim, struct effects *fx)
{
	struct claim *own = file_own_hold(claim);
	const bool frozen = claim_frozen(engine, claim) &&
		!(own && ranges_cover(&claim_extent(own)->ranges, claim_range(claim)));

	if (claim->leaves)
		claim_deny(engine, claim, ERR_STOPPING, REASON_CANCELLED, NULL, fx);
	else if (claim->superseded)
		claim_deny(engine, claim, ERR_SUPERSEDED, REASON_SUPERSEDED, NULL, fx);
	else if (claim->reenter && !claim_cools(claim) && lease_reenter(engine, claim, fx))
		return true;
	else if (!own && file_bars(claim))
		claim_deny(engine, claim, ERR_FENCED, REASON_NONE, NULL, fx);
	else if (frozen && !claim->frozen_wait)
		claim_deny(engine, claim, ERR_FROZEN, REASON_FROZEN, NULL, fx);
	else if (frozen || !claim_admissible(engine, claim))
		return false;
	else if (own)
		file_convert(engine, own, claim, fx);
	else
		grant_or_deny(engine, claim, fx);
	return true;
}

/* Returns true if nothing can change for those behind a claim that goes on waiting. A freeze of the name may refuse them, and a
 * pass may lead past a frozen group. */
static bool ends_run(
	const struct engine *engine, const struct lock *lock, const struct claim *claim)
{
	return !freeze_of(engine, lock) && !claim_cools(claim) &&
		!(engine->passes && claim_frozen(engine, claim));
}

/* Settles the waiters of one queue in order. Returns false if the effects are full; the queue must then run again. */
static bool lock_run(struct engine *engine, struct lock *lock, struct effects *fx)
{
	if (!file_run(engine, lock, fx))
		return false;
	list_each(item, following, &lock->waiters) {
		struct claim *claim = claim_at(item);

		if (claim->state == CLAIM_PAUSED)
			continue;
		if (!effects_room(fx))
			return false;
		if (!claim_settle(engine, claim, fx) && ends_run(engine, lock, claim))
			break;
	}
	return !lock->leased || reentries_run(engine, lock, fx);
}

/* Fails the waiters that were kept for a vacant hold in vain, until that gives a queue work. */
static void spared_deny(struct engine *engine, struct effects *fx)
{
	struct claim *claim;

	while (list_empty(&engine->dirty) && effects_room(fx) &&
		(claim = vacancy_waited_in_vain(engine)))
		claim_deny_overdue(engine, claim, fx);
}

void queue_run(struct engine *engine, struct effects *fx)
{
	holds_end(engine, fx);
	gain_return(engine, fx);
	while (!list_empty(&engine->dirty) && effects_room(fx)) {
		struct lock *lock = container_of(engine->dirty.next, struct lock, dirty);

		lock->links++; /* its last user may go on the way */
		if (lock_run(engine, lock, fx))
			list_remove(&lock->dirty);
		lock->links--;
		lock_put(engine, lock);
		spared_deny(engine, fx);
	}
}

/* Only the group of a member matters to a pass. */
static struct pass pass_of(const struct event *event)
{
	struct pass pass = {.privileged = event->who.privileged};

	if (event->who.group.member)
		pass.group = (struct group_note){event->who.group.gid, true, true};
	strcpy(pass.label, event->spec->ignore);
	return pass;
}

/* A claim as the event asks for it, at the end of its queues. An error of claim_create(). */
static enum err claim_from(struct engine *engine, const struct event *event, struct claim **created)
{
	const struct spec *spec = event->spec;
	struct pass pass;

	if (*spec->ignore)
		pass = pass_of(event);
	const struct claim_form form = {.names = spec->names,
		.pass = *spec->ignore ? &pass : NULL,
		.owner = event->who.owner,
		.uid = event->who.uid,
		.slots = spec->slots,
		.take = take_count(spec->take),
		.locker = hold_is_on_file(event->hold) ? &event->locker : NULL};
	enum err err = claim_create(engine, &form, created);

	if (err != OK)
		return err;
	struct claim *claim = *created;

	claim->kind = event->kind == EVENT_LEASE_TAKE ? HOLD_LEASE : event->hold;
	claim->mode = spec->mode;
	claim->bind = spec->bind;
	claim->frozen_wait = spec->frozen_wait;
	claim->latest = spec->latest;
	claim->reenter = spec->reenter;
	claim->every_ms = (uint32_t)spec->every_ms;
	claim->retry_ms = (uint32_t)spec->retry_ms;
	claim->process = event->who.process;
	claim->tid = event->who.tid;
	claim->ttl_ms = spec->ttl_ms;
	claim->queued_ns = event->now.mono_ns;
	claim->wait_until_ns = deadline_after(event->now.mono_ns, spec->timeout_ms);
	return OK;
}

void holders_notice(struct engine *engine, const struct claim *claim)
{
	for (uint32_t i = 0; i < claim->links; i++) {
		struct lock *lock = claim->link[i].lock;

		if (!lock->watched || lock_first_waiting(lock) != claim)
			continue;
		lock->watched = false;
		list_each(item, following, &lock->holders)
			claim_notice(engine, claim_at(item));
	}
}

/* The claim goes on waiting: for so long, and under suspicion of a deadlock after a while. */
static void claim_wait(struct engine *engine, struct claim *claim)
{
	claim_expire_at(engine, claim, claim->wait_until_ns);
	claim->spared = false;
	if (claim->wait_until_ns <= engine->now.mono_ns && vacancy_spares(claim))
		claim->spared = engine->sparing = true;
	retry_await(engine, claim);
	claim->looks = 0;
	list_add_before(&engine->patient[0], &claim->attention);
	holders_notice(engine, claim);
}

static bool claim_meets_holder(const struct claim *claim)
{
	for (uint32_t i = 0; i < claim->links; i++)
		if (claim->link[i].lock->holding > 0)
			return true;
	return false;
}

void claim_deny_overdue(struct engine *engine, struct claim *claim, struct effects *fx)
{
	const bool tries = claim->wait_until_ns == claim->queued_ns;

	if (tries && claim->kind == HOLD_LEASE && claim_meets_holder(claim))
		claim_deny(engine, claim, ERR_EXISTS, REASON_HELD, NULL, fx);
	else if (tries)
		claim_deny(engine, claim, ERR_WOULD_WAIT,
			claim_admissible(engine, claim) ? REASON_FROZEN : REASON_HELD, NULL, fx);
	else
		claim_deny(engine, claim, ERR_TIMEOUT, REASON_TIMEOUT, NULL, fx);
}

/* Queues the claim, or denies it where it may not wait. */
static void wait_or_deny(struct engine *engine, struct claim *claim, struct effects *fx)
{
	if (claim->wait_until_ns <= engine->now.mono_ns && !vacancy_spares(claim))
		claim_deny_overdue(engine, claim, fx);
	else if (!user_may(engine, claim->user, LIMIT_WAITERS, 0))
		claim_deny_limit(engine, claim, LIMIT_WAITERS, fx);
	else
		claim_wait(engine, claim);
}

/* Refuses a plain lease on a name that is in use by slots, as on any other. */
static enum err lease_refuse(struct engine *engine, const struct event *event, struct effects *fx)
{
	const struct lock *lock = lock_find(engine, event->spec->names);
	const bool frozen = freeze_of(engine, lock);

	deny(engine, event->spec->names, &event->who, frozen ? REASON_FROZEN : REASON_HELD, NULL,
		fx);
	if (frozen)
		return ERR_FROZEN;
	return lock->holding > 0 ? ERR_EXISTS : ERR_WOULD_WAIT;
}

/* Puts an interrupted claim back into its place. On a file, the place belongs to the thread, whichever descriptor it uses. */
static void claim_resume(struct engine *engine, struct claim *claim, const struct event *event)
{
	claim_set_state(engine, claim, CLAIM_WAITING);
	if (claim->has_pass)
		*claim_pass(claim) = pass_of(event);
	if (!hold_is_on_file(claim->kind))
		return;
	claim->kind = event->hold;
	claim->process = event->who.process;
	*claim_locker(claim) = event->locker;
}

/* Lets a claim with `latest` replace the one before it, which has replaced all others. An interrupted one learns of that
 * when it comes back. */
static void claim_supersede(struct engine *engine, const struct claim *claim, struct effects *fx)
{
	const struct list *head = &claim->link[0].lock->waiters;

	for (const struct list *at = claim->link[0].place.prev; at != head; at = at->prev) {
		struct claim *earlier = claim_at(at);

		if (!earlier->latest || earlier->user != claim->user ||
			!claims_same_names(earlier, claim))
			continue;
		earlier->superseded = true;
		if (earlier->state == CLAIM_WAITING)
			claim_settle(engine, earlier, fx);
		return;
	}
}

static bool is_latest_of(const struct claim *claim, const char *names, uint32_t uid)
{
	char own[SPEC_MAX + 1];

	if (!claim->latest || claim->superseded || claim->user->uid != uid)
		return false;
	claim_names(claim, own);
	return strcmp(own, names) == 0;
}

struct newest engine_newest(const struct engine *engine, const char *names, uint32_t uid)
{
	char first[NAME_MAX_LEN + 1];
	const char *rest = names;
	const struct lock *lock = names_next(&rest, first) ? lock_find(engine, first) : NULL;
	struct newest newest = {0};

	if (!lock)
		return newest;
	list_each(item, following, &lock->waiters)
		if (is_latest_of(claim_at(item), names, uid))
			newest.waiter = claim_at(item)->process;
	list_each(item, following, &lock->holders) {
		const struct claim *claim = claim_at(item);

		if (claim->token > newest.token && is_latest_of(claim, names, uid)) {
			newest.holder = claim->process;
			newest.token = claim->token;
		}
	}
	return newest;
}

/* Decides about a claim that has just arrived, or come back. */
static void claim_arrive(struct engine *engine, struct claim *claim, struct effects *fx)
{
	if (claim->superseded) {
		claim_settle(engine, claim, fx);
		return;
	}
	if (lease_reenter(engine, claim, fx))
		return;
	if (!user_may(engine, claim->user, LIMIT_NAMES, 0) && !file_own_hold(claim)) {
		claim_deny_limit(engine, claim, LIMIT_NAMES, fx);
		return;
	}
	if (claim->latest && (claim->frozen_wait || !claim_frozen(engine, claim)))
		claim_supersede(engine, claim, fx);
	retry_await(engine, claim);
	if (!claim_settle(engine, claim, fx))
		wait_or_deny(engine, claim, fx);
}

/* Refuses a request that has no claim, for REASON_DECLARED or REASON_SLOTS. */
static void request_deny(
	struct engine *engine, const struct event *event, enum reason reason, struct effects *fx)
{
	const enum err err = reason == REASON_DECLARED ? ERR_DECLARED : ERR_INVALID;

	if (deny(engine, event->spec->names, &event->who, reason, NULL, fx))
		effects_answer_logged(fx, event->request, event->id, err);
	else
		effects_answer(fx, event->request, event->id, err);
}

/* Gives a request its claim, which is new or was interrupted. */
static void request_admit(struct engine *engine, const struct event *event, struct effects *fx)
{
	struct claim *claim = claim_paused_as(engine, event);
	enum err err = event->unlogged ? ERR_LOG : OK;

	if (range_is_part(range_of(&event->locker, MODE_SHARED)) && engine->settings.rules == 1)
		err = ERR_OLD_HOST;
	if (err == OK && claim)
		claim_resume(engine, claim, event);
	else if (err == OK)
		err = claim_from(engine, event, &claim);
	if (err == ERR_INVALID && event->kind == EVENT_LEASE_TAKE && lease_is_plain(event->spec))
		err = lease_refuse(engine, event, fx);
	if (err == ERR_INVALID && settings_have_jobs(&engine->settings))
		request_deny(engine, event, REASON_SLOTS, fx);
	else if (err != OK)
		effects_answer(fx, event->request, event->id, err);
	if (err != OK)
		return;
	claim->request = event->request;
	claim_index(engine, claim, event->id);
	if (hold_is_on_file(claim->kind))
		file_enter(engine, claim, event, fx);
	claim_arrive(engine, claim, fx);
}

/* Returns true for the request with which `lokt` learns that a name is a declared pool. It asks again, so this is no refusal. */
static bool asks_for_size(const struct spec *spec)
{
	return spec->slots == 1 && spec->mode == MODE_EXCLUSIVE && !names_are_group(spec->names);
}

void acquire(struct engine *engine, const struct event *event, struct effects *fx)
{
	const enum reason refusal = declared_refusal(engine, event);

	if (!event->unlogged && refusal != REASON_DECLARED)
		watch_ask(engine, event, fx);
	if (refusal == REASON_NONE)
		request_admit(engine, event, fx);
	else if (refusal == REASON_SLOTS && asks_for_size(event->spec))
		effects_answer(fx, event->request, event->id, ERR_INVALID);
	else
		request_deny(engine, event, refusal, fx);
}

void requeue(struct engine *engine, const struct event *event, struct effects *fx)
{
	const bool waits = event->until_ns == 0;
	struct claim *claim;
	enum err err = claim_from(engine, event, &claim);

	if (err != OK) {
		if (waits)
			effects_answer(fx, event->request, event->id, err);
		return;
	}
	claim->queued_ns = event->since_ns;
	claim->wait_until_ns = deadline_after(event->since_ns, event->spec->timeout_ms);
	claim->request = event->request;
	claim_index(engine, claim, event->id);
	/* The previous server may have crashed before it logged the watch. */
	if (waits && !event->who.barred)
		watch_ask(engine, event, fx);
	if (waits && lease_reenter(engine, claim, fx))
		return;
	if (claim->latest)
		claim_supersede(engine, claim, fx);
	if (waits) {
		if (hold_is_on_file(claim->kind))
			file_enter(engine, claim, event, fx);
		claim_wait(engine, claim);
		for (uint32_t i = 0; i < claim->links; i++)
			lock_touch(engine, claim->link[i].lock);
	} else {
		claim_set_state(engine, claim, CLAIM_PAUSED);
		timer_set(&engine->timers, &claim->timer, event->until_ns);
	}
}

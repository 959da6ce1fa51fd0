/* See place.h. */
#include "place.h"

#include "core/base/precondition.h"
#include "core/state/declared.h"
#include "core/state/denial.h"
#include "core/state/index.h"
#include "core/state/state.h"
#include "deadlock.h"
#include "queue.h"

/* Moves a waiter forward in one queue, to just before `place`. link::order must grow along the queue, so it makes room by
 * lowering that of the waiters before it. */
static void link_advance(struct engine *engine, struct link *link, struct list *place)
{
	if (place == &link->place)
		return;
	precondition(link_at(place)->order < link->order);
	list_remove(&link->place);
	list_add_before(place, &link->place);
	uint64_t order = link_at(place)->order - 1;
	struct list *at = &link->place;

	for (; at->prev != &link->lock->waiters && link_at(at->prev)->order >= order; order--)
		at = at->prev;
	for (; at != place; at = at->next) /* from the front, so that no two are ever equal */
		index_reorder(link_at(at), order++);
	lock_touch(engine, link->lock);
}

struct list *place_matching(
	const struct link *link, const struct list *place, const struct link *other)
{
	struct list *at = other->lock->waiters.next;

	for (; at != &other->place; at = at->next) {
		const struct link *here = claim_link(claim_at(at), link->lock->name);

		if (here && here->order >= link_at(place)->order)
			break;
	}
	return at;
}

void place_advance(struct engine *engine, struct link *link, struct list *place)
{
	struct claim *claim = link_claim(link);

	if (place == &link->place)
		return;
	for (struct link *other = claim->link; other < claim->link + claim->links; other++)
		if (other != link)
			link_advance(engine, other, place_matching(link, place, other));
	link_advance(engine, link, place);
	deadlock_passed(engine, claim);
}

void place_first(struct engine *engine, struct claim *claim)
{
	precondition(claim->token == 0 && !hold_is_on_file(claim->kind));
	claim->first = true;
	for (struct link *link = claim->link; link < claim->link + claim->links; link++) {
		link_advance(engine, link, link->lock->waiters.next);
		lock_touch(engine, link->lock); /* in a fair queue, its user has the turn again */
	}
	deadlock_passed(engine, claim);
}

/* Returns the foremost waiter that a command names, or NULL. */
static struct claim *waiter_find(const struct engine *engine, const struct event *event)
{
	const uint32_t host = event->waiter.host ? event->waiter.host : event->who.process.host;
	char first[NAME_MAX_LEN + 1], names[SPEC_MAX + 1];
	const char *rest = event->name;
	const struct lock *lock = names_next(&rest, first) ? lock_find(engine, first) : nullptr;

	if (!lock)
		return nullptr;
	list_each(item, following, &lock->waiters) {
		struct claim *claim = claim_at(item);

		if (claim->state != CLAIM_WAITING || claim->process.pid != event->waiter.pid ||
			claim->process.host != host)
			continue;
		claim_names(claim, names);
		if (names_have_all(names, rest))
			return claim;
	}
	return nullptr;
}

/* Whoever may break a hold may cancel a waiter. Putting it first delays the waiters at all its names. */
static bool command_is_allowed(
	const struct engine *engine, const struct event *event, const struct claim *claim)
{
	char names[SPEC_MAX + 1];

	if (event->kind == EVENT_CANCEL)
		return claim->user->uid == event->who.uid ||
			actor_governs(engine, &event->who, event->name);
	claim_names(claim, names);
	return actor_governs(engine, &event->who, names);
}

static void command_log(const struct event *event, const struct claim *claim, struct effects *fx)
{
	const enum record_kind kind = event->kind == EVENT_FIRST ? RECORD_FIRST : RECORD_CANCEL;
	struct record *record = claim_record(claim, fx, kind, &event->now);

	record->by_uid = event->who.uid;
	record->by_pid = event->who.process.pid;
	record->by_host = event->who.process.host;
	effects_answer_logged(fx, event->request, event->id, OK);
}

/* The waiter's answer depends on the same line as the command's, so that a crash cannot separate them. */
static void waiter_cancel(struct engine *engine, struct claim *claim, struct effects *fx)
{
	effects_answer_logged(fx, claim->request, claim->id, ERR_CANCELLED);
	claim_denial_log(engine, claim, REASON_CANCELLED, nullptr, fx);
	claim_destroy(engine, claim);
}

void place_command(struct engine *engine, const struct event *event, struct effects *fx)
{
	struct claim *claim = waiter_find(engine, event);

	if (!claim) {
		effects_answer(fx, event->request, event->id, ERR_ABSENT);
	} else if (!command_is_allowed(engine, event, claim)) {
		deny(engine, event->name, &event->who, REASON_PERMISSION, nullptr, fx);
		effects_answer(fx, event->request, event->id, ERR_PERMISSION);
	} else if (event->unlogged) {
		effects_answer(fx, event->request, event->id, ERR_LOG);
	} else if (event->kind == EVENT_FIRST) {
		command_log(event, claim, fx);
		place_first(engine, claim);
	} else {
		command_log(event, claim, fx);
		waiter_cancel(engine, claim, fx);
	}
}

/* See fair.h. */
#include "fair.h"

#include <stdlib.h>

#include "core/state/index.h"
#include "core/state/named.h"
#include "core/state/state.h"
#include "named_queue.h"
#include "place.h"

/* The most requests of one user that stand at the front; see lets_pass(). Moving them costs the square of their number. */
static constexpr int TURN_MAX = 64;

/* A user who waits for a fair name. */
struct turn {
	const struct user *user;
	struct link *next; /* the user's first waiter */
	uint64_t held;     /* slots */
};

static bool is_fair(const struct engine *engine, const struct lock *lock)
{
	struct declaration found;
	char pool[NAME_MAX_LEN + 1];

	return declaration_of(engine, lock->name, &found) && found.terms.fair &&
		!named_pool_of(engine, lock->name, pool);
}

/* Returns true if a waiter wants anything besides one name, or one pool and its named slots. */
static bool is_group(const struct claim *claim)
{
	for (uint32_t i = 1; i < claim->links; i++)
		if (!claim->link[0].pool || !link_is_slot(&claim->link[i], &claim->link[0]))
			return true;
	return false;
}

/* Returns true if `link` is at the first fair name of its group. Equal groups change their order only there, or two names could
 * undo each other's changes for ever. */
static bool decides(const struct engine *engine, const struct link *link)
{
	for (const struct link *each = link_claim(link)->link; each < link; each++)
		if (is_fair(engine, each->lock))
			return false;
	return true;
}

/* Returns true if a waiter may move to just before `place`. At none of its names may a group pass a different group, or a
 * request of its own user. */
static bool may_advance(
	const struct engine *engine, const struct link *link, const struct list *place)
{
	const struct claim *claim = link_claim(link);

	if (place == &link->place || !is_group(claim))
		return true;
	const bool passes_equals = decides(engine, link);

	for (const struct link *each = claim->link; each < claim->link + claim->links; each++)
		for (const struct list *at = place_matching(link, place, each); at != &each->place;
			at = at->next) {
			const struct claim *passed = claim_at(at);
			const bool equal = passes_equals && claims_same_names(claim, passed);

			if (passed->user == claim->user || (is_group(passed) && !equal))
				return false;
		}
	return true;
}

/* Steps through the waiters of one user that were not put first. Begin with NULL. */
static struct link *own_after(const struct lock *lock, const struct user *user, struct link *link)
{
	while ((link = index_after(lock, WAITERS_BY_USER, user->uid, link)) &&
		(link_claim(link)->user != user || link_claim(link)->first))
		continue;
	return link;
}

/* Returns true for a waiter that might leave a free slot unused, because it is paused, cooling or frozen, or names its slot. It
 * does not use up its user's turn, so the next request follows it. */
static bool lets_pass(const struct engine *engine, const struct link *link)
{
	const struct claim *claim = link_claim(link);

	return claim->state == CLAIM_PAUSED || claim_cools(claim) || (link->pool && !link->need) ||
		claim_frozen(engine, claim);
}

static int uid_compare(const void *user, const void *turn)
{
	return user_compare(
		&((const struct user *)user)->uid, &((const struct turn *)turn)->user->by_uid);
}

static int turn_compare(const void *left, const void *right)
{
	const struct turn *a = left, *b = right;

	if (a->held != b->held)
		return a->held < b->held ? -1 : 1;
	return (a->next->order > b->next->order) - (a->next->order < b->next->order);
}

/* Lists the users who wait for a name, by their uids, and returns their number. With `turns` NULL it only counts them. */
static size_t turns_list(const struct engine *engine, const struct lock *lock, struct turn *turns)
{
	size_t count = 0;

	for (struct tree_node *n = tree_first(&engine->users); n; n = tree_next(n)) {
		const struct user *user = container_of(n, struct user, by_uid);
		struct link *next =
			user->has[LIMIT_WAITERS] ? own_after(lock, user, nullptr) : nullptr;

		if (next && turns)
			turns[count] = (struct turn){.user = user, .next = next};
		count += next != nullptr;
	}
	return count;
}

/* Sorts that list by how many slots each user holds, and then by their places. */
static void turns_sort(const struct lock *lock, struct turn *turns, size_t count)
{
	list_each(item, following, &lock->holders) {
		const struct claim *hold = claim_at(item);
		struct turn *turn = bsearch(hold->user, turns, count, sizeof(*turns), uid_compare);

		if (turn)
			turn->held += link_at(item)->pool ? named_count(link_at(item)) : hold->take;
	}
	qsort(turns, count, sizeof(*turns), turn_compare);
}

/* Moves a user's next request to just before `*place`, and sets that for the following user. Returns true if a waiter has moved. */
static bool turn_take(struct engine *engine, const struct turn *turn, struct list **place)
{
	struct link *link = turn->next;
	bool moved = false;

	for (int i = 0; i < TURN_MAX && link && may_advance(engine, link, *place); i++) {
		moved |= *place != &link->place;
		place_advance(engine, link, *place);
		*place = link->place.next;
		link = lets_pass(engine, link) ? own_after(link->lock, turn->user, link) : nullptr;
	}
	return moved;
}

/* Returns true if a waiter has moved. A second call moves none. */
static bool queue_arrange(struct engine *engine, struct lock *lock)
{
	const size_t count = turns_list(engine, lock, nullptr);
	struct turn *turns = count > 1 ? engine_alloc(engine, count * sizeof(*turns)) : nullptr;
	struct list *place = lock->waiters.next;
	bool moved = false;

	if (!turns)
		return false;
	turns_list(engine, lock, turns);
	turns_sort(lock, turns, count);
	while (claim_at(place)->first)
		place = place->next;
	for (size_t i = 0; i < count; i++)
		moved |= turn_take(engine, &turns[i], &place);
	free(turns);
	return moved;
}

bool fair_arrange(struct engine *engine)
{
	bool moved = false;

	while (!list_empty(&engine->unsorted)) {
		struct lock *lock = container_of(engine->unsorted.next, struct lock, unsorted);

		if (is_fair(engine, lock))
			moved |= queue_arrange(engine, lock);
		list_remove(&lock->unsorted);
	}
	return moved;
}

/* Implements index.h with one tree per index key. Each node (struct mark) also summarizes its subtree, as in an interval
 * tree. */
#include "index.h"

#include <stdlib.h>

#include "claim.h"
#include "core/base/fnv.h"
#include "core/base/precondition.h"

/* A key of a claim, or one of its ranges. */
struct mark {
	struct tree_node node;
	uint64_t key, order; /* link::order */
	uint64_t last;       /* the last byte of a range */
	struct link *link;
	struct list blocked;   /* of struct extent: see index_block() */
	uint64_t reach, first; /* the highest `last` and the lowest `order` of its subtree */
	uint32_t size;         /* of that subtree */
};

struct index {
	struct tree marks[INDEX_KEYS];
	unsigned entered[INDEX_KEYS]; /* the links that have this bit in link::entered */
	unsigned blocked;             /* waiters */
};

uint64_t process_key(struct process_id process)
{
	return (uint64_t)process.host << 32 | (uint32_t)process.pid;
}

uint64_t label_key(const char *label)
{
	return fnv_add(0, label);
}

uint64_t handle_key(uint32_t host, const struct locker *locker)
{
	return locker->handle * FNV_PRIME + host;
}

uint64_t owner_key(uint32_t host, enum hold_kind kind, const struct locker *locker)
{
	return kind == HOLD_FLOCK ? ~handle_key(host, locker) : locker->owner * FNV_PRIME + host;
}

/* Finds a claim's value for an index key other than ranges and slots. Returns false if it has none. */
static bool key_of(const struct link *link, enum index_key by, uint64_t *key)
{
	const struct claim *claim = link_claim(link);

	if (by == BY_TOKEN)
		*key = claim->token;
	else if (by == BY_PROCESS && !claim_needs_label(claim))
		*key = process_key(claim->process);
	else if ((by == BY_LEASE && claim->kind == HOLD_LEASE) ||
		(by == WAITERS_BY_NEED && link->need))
		*key = 0;
	else if ((by == BY_LABEL || by == WAITERS_BY_LABEL) && claim->kind == HOLD_LEASE)
		*key = label_key(claim->owner);
	else if (by == BY_OWNER || by == WAITERS_BY_OWNER)
		*key = owner_key(claim->process.host, claim->kind, claim_locker(claim));
	else if (by == WAITERS_BY_USER)
		*key = claim->user->uid;
	else if (by == BY_HANDLE || by == WAITERS_BY_HANDLE)
		*key = handle_key(claim->process.host, claim_locker(claim));
	else
		return false;
	return true;
}

static struct mark *mark_at(const struct tree_node *node)
{
	return node ? container_of(node, struct mark, node) : NULL;
}

struct place {
	uint64_t key, order;
};

static int mark_compare(const void *place, const struct tree_node *node)
{
	const struct place *a = place;
	const struct mark *b = mark_at(node);

	if (a->key != b->key)
		return a->key < b->key ? -1 : 1;
	return (a->order > b->order) - (a->order < b->order);
}

static void mark_sum(struct tree_node *node)
{
	struct mark *mark = mark_at(node);

	mark->reach = mark->last;
	mark->first = mark->order;
	mark->size = 1;
	for (int side = 0; side < 2; side++) {
		const struct mark *kid = mark_at(node->kid[side]);

		if (!kid)
			continue;
		mark->reach = kid->reach > mark->reach ? kid->reach : mark->reach;
		mark->first = kid->first < mark->first ? kid->first : mark->first;
		mark->size += kid->size;
	}
}

/* Returns false if there is no memory. That does not starve the engine, which can do without the mark. */
static bool mark_add(struct link *link, enum index_key by, uint64_t key, uint64_t last)
{
	struct mark *mark = calloc(1, sizeof(*mark));

	precondition(link->entered >> by & 1);
	precondition(!tree_find(&link->lock->index->marks[by], &(struct place){key, link->order}));
	if (!mark)
		return false;
	*mark = (struct mark){.key = key, .order = link->order, .last = last, .link = link};
	list_init(&mark->blocked);
	tree_insert(&link->lock->index->marks[by], &(struct place){key, link->order}, &mark->node);
	return true;
}

static void mark_remove(const struct link *link, enum index_key by, uint64_t key)
{
	struct index *index = link->lock->index;
	struct mark *mark =
		mark_at(tree_find(&index->marks[by], &(struct place){key, link->order}));

	if (!mark)
		return;
	for (; !list_empty(&mark->blocked); index->blocked--)
		list_remove(mark->blocked.next);
	tree_remove(&index->marks[by], &mark->node);
	free(mark);
}

static bool is_of_ranges(enum index_key by)
{
	return by == BY_SHARED || by == BY_EXCLUSIVE;
}

static enum index_key index_key_of(struct range range)
{
	return range.mode == MODE_SHARED ? BY_SHARED : BY_EXCLUSIVE;
}

static bool is_entered(const struct link *link, enum index_key by)
{
	return link->entered >> by & 1;
}

static uint32_t numbers_count(const struct link *link)
{
	return link_claim(link)->numbered ? link_claim(link)->take : 0;
}

static void index_key_leave(struct link *link, enum index_key by)
{
	uint64_t key;

	precondition(link->lock->index->entered[by] > 0);
	if (is_of_ranges(by)) {
		const struct range_set *set = &claim_extent(link_claim(link))->ranges;

		for (uint32_t i = 0; i < set->count; i++)
			mark_remove(link, by, ranges_of(set)[i].start);
	} else if (by == BY_SLOT) {
		for (uint32_t i = 0; i < numbers_count(link); i++)
			mark_remove(link, by, link_slots(link)[i]);
	} else if (key_of(link, by, &key)) {
		mark_remove(link, by, key);
	}
	link->entered &= (uint16_t) ~(1U << by);
	link->lock->index->entered[by]--;
}

void index_leave(struct link *link)
{
	for (enum index_key by = 0; link->entered; by++)
		if (is_entered(link, by))
			index_key_leave(link, by);
	if (link->lock->index && link->lock->file)
		index_unblock(link_claim(link));
}

void index_ranges_leave(struct link *link, uint32_t from, uint32_t count)
{
	const struct range *all = ranges_of(&claim_extent(link_claim(link))->ranges);

	precondition(from + count <= claim_extent(link_claim(link))->ranges.count);
	for (uint32_t i = from; i < from + count; i++)
		if (is_entered(link, index_key_of(all[i])))
			mark_remove(link, index_key_of(all[i]), all[i].start);
}

/* Enters those of `count` ranges that belong to an index key. Without memory the hold leaves that tree. */
static void ranges_enter(struct link *link, enum index_key by, uint32_t from, uint32_t count)
{
	const struct range *all = ranges_of(&claim_extent(link_claim(link))->ranges);

	precondition(from + count <= claim_extent(link_claim(link))->ranges.count);
	for (uint32_t i = from; i < from + count && is_entered(link, by); i++)
		if (index_key_of(all[i]) == by &&
			!mark_add(link, by, all[i].start, range_last(all[i])))
			index_key_leave(link, by);
}

void index_ranges_enter(struct link *link, uint32_t from, uint32_t count)
{
	ranges_enter(link, BY_SHARED, from, count);
	ranges_enter(link, BY_EXCLUSIVE, from, count);
}

static void numbers_enter(struct link *link)
{
	for (uint32_t i = 0; i < numbers_count(link) && is_entered(link, BY_SLOT); i++)
		if (!mark_add(link, BY_SLOT, link_slots(link)[i], 0))
			index_key_leave(link, BY_SLOT);
}

/* Returns false if there is no memory. */
static bool index_key_enter(struct link *link, enum index_key by)
{
	uint64_t key;

	precondition((by < WAITERS_BY_LABEL) == (link_claim(link)->state == CLAIM_HELD));
	precondition(link->lock->file || !is_of_ranges(by));
	link->entered |= (uint16_t)(1U << by);
	link->lock->index->entered[by]++;
	if (is_of_ranges(by))
		ranges_enter(link, by, 0, claim_extent(link_claim(link))->ranges.count);
	else if (by == BY_SLOT)
		numbers_enter(link);
	else if (key_of(link, by, &key) && !mark_add(link, by, key, 0))
		index_key_leave(link, by);
	return is_entered(link, by);
}

/* Enters it again at once, because index_key_complete() would search for it from the end of the queue. */
void index_reorder(struct link *link, uint64_t order)
{
	const uint16_t entered = link->entered;

	index_leave(link);
	link->order = order;
	for (enum index_key by = WAITERS_BY_LABEL; by < INDEX_KEYS; by++)
		if (entered >> by & 1)
			index_key_enter(link, by);
}

static struct index *index_create(void)
{
	struct index *index = calloc(1, sizeof(*index));

	for (enum index_key by = 0; index && by < INDEX_KEYS; by++) {
		tree_init(&index->marks[by], mark_compare);
		if (by == BY_SLOT || is_of_ranges(by))
			index->marks[by].sum = mark_sum;
	}
	return index;
}

static const struct list *list_of(const struct lock *lock, enum index_key by)
{
	return by < WAITERS_BY_LABEL ? &lock->holders : &lock->waiters;
}

static unsigned count_of(const struct lock *lock, enum index_key by)
{
	return by < WAITERS_BY_LABEL ? lock->holding : lock->waiting;
}

/* Brings the tree of an index key up to date. New claims are at the end of their list. Returns NULL if the list is to be visited instead. */
static const struct tree *index_key_complete(const struct lock *lock, enum index_key by)
{
	const unsigned count = count_of(lock, by);
	const struct list *at = list_of(lock, by)->prev;

	if (count < 2 || (!lock->index && !(link_at(at)->lock->index = index_create())))
		return NULL;
	precondition(lock->index->entered[by] <= count);
	for (; lock->index->entered[by] < count; at = at->prev) {
		precondition(at != list_of(lock, by));
		if (!is_entered(link_at(at), by) && !index_key_enter(link_at(at), by))
			return NULL;
	}
	return &lock->index->marks[by];
}

/* A search that has begun in the list stays there, since the tree has waiters in another order. */
struct link *index_after(
	const struct lock *lock, enum index_key by, uint64_t key, const struct link *link)
{
	const bool in_list =
		link && (!lock->index || lock->index->entered[by] < count_of(lock, by));
	const struct tree *marks = in_list ? NULL : index_key_complete(lock, by);
	const struct list *list = list_of(lock, by), *next = link ? link->place.next : list->next;

	precondition(!link || link->lock == lock);
	if (!marks)
		return next == list ? NULL : link_at(next);
	const struct mark *mark =
		mark_at(tree_from(marks, &(struct place){key, link ? link->order + 1 : 0}));

	return mark && mark->key == key ? mark->link : NULL;
}

uint32_t index_slot_free(const struct lock *lock, uint32_t n)
{
	uint32_t below = 0; /* marks below the result */

	index_key_complete(lock, BY_SLOT); /* a part of it gives a lower number */
	for (const struct tree_node *at = lock->index ? lock->index->marks[BY_SLOT].root : NULL;
		at;) {
		const uint32_t rank = below + (at->kid[0] ? mark_at(at->kid[0])->size : 0);
		const bool passed = mark_at(at)->key - rank <= n;

		below = passed ? rank + 1 : below;
		at = at->kid[passed];
	}
	return below + n;
}

/* Returns the mark with the lowest order that passes the test, of `best` and a subtree. With `any` it returns the first that
 * it meets. */
static struct mark *clash_search(
	const struct tree_node *node, const struct clash *clash, bool any, struct mark *best)
{
	struct mark *mark = mark_at(node);

	if (!mark || mark->reach < clash->range.start ||
		(best && (any || best->order <= mark->first)))
		return best;
	if (mark->key > range_last(clash->range))
		return clash_search(node->kid[0], clash, any, best);
	if (mark->last >= clash->range.start && (!best || mark->order < best->order) &&
		clash->test(link_claim(mark->link), clash->context))
		best = mark;
	const bool side = node->kid[1] && mark_at(node->kid[1])->first == mark->first;

	best = clash_search(node->kid[side], clash, any, best);
	return clash_search(node->kid[!side], clash, any, best);
}

/* Searches both trees of ranges. Returns false if the list is to be visited instead. */
static bool clash_find(
	const struct lock *lock, const struct clash *clash, bool any, struct mark **found)
{
	*found = NULL;
	for (enum index_key by = BY_SHARED; by <= BY_EXCLUSIVE; by++) {
		if (by == BY_SHARED && clash->range.mode == MODE_SHARED)
			continue;
		const struct tree *marks = index_key_complete(lock, by);

		if (!marks)
			return false;
		*found = clash_search(marks->root, clash, any, *found);
	}
	return true;
}

struct claim *index_clash(const struct lock *lock, const struct clash *clash)
{
	struct mark *mark;

	if (clash_find(lock, clash, false, &mark))
		return mark ? link_claim(mark->link) : NULL;
	list_each(item, following, &lock->holders) {
		if (clash->test(claim_at(item), clash->context))
			return claim_at(item);
	}
	return NULL;
}

/* The first mark that the search meets is a random one, by the weights of the tree. So in whichever order n holders leave, a
 * waiter behind them is looked at about log n times. */
void index_block(struct claim *waiter, const struct clash *clash)
{
	const struct lock *lock = waiter->link[0].lock;
	struct mark *mark;

	precondition(waiter->state == CLAIM_WAITING && !claim_is_blocked(waiter));
	if (!clash_find(lock, clash, true, &mark) || !mark)
		return;
	precondition(lock->index->blocked < lock->waiting);
	list_add_before(&mark->blocked, &claim_extent(waiter)->blocked);
	lock->index->blocked++;
}

void index_unblock(struct claim *waiter)
{
	if (!claim_is_blocked(waiter))
		return;
	precondition(waiter->link[0].lock->index->blocked > 0);
	list_remove(&claim_extent(waiter)->blocked);
	waiter->link[0].lock->index->blocked--;
}

bool claim_is_blocked(const struct claim *waiter)
{
	return waiter->link[0].lock->file && !list_empty(&claim_extent(waiter)->blocked);
}

bool lock_is_blocked(const struct lock *lock)
{
	return lock->index && lock->index->blocked == lock->waiting;
}

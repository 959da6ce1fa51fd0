/* See dependents.h. The walk is breadth-first, and its queue is a list through lock::reached. */
#include "dependents.h"

#include "core/base/precondition.h"
#include "core/state/state.h"

static void locks_reach(struct engine *engine, const struct claim *claim, struct list *reached)
{
	engine->deadlock_steps += claim->links;
	for (uint32_t i = 0; i < claim->links; i++)
		if (list_empty(&claim->link[i].lock->reached))
			list_add_before(reached, &claim->link[i].lock->reached);
}

static void holds_reach(struct engine *engine, const struct kept *kept, struct list *reached)
{
	for (size_t i = 0; i < kept->count; i++) {
		const struct claim *hold = claim_find(engine, kept->holds[i]);

		if (hold)
			locks_reach(engine, hold, reached);
	}
}

/* Adds the locks that the waiters of this one hold, or wait for as a group. */
static void waiters_reach(struct engine *engine, struct lock *lock, struct list *reached)
{
	if (!lock->entangled)
		return;
	lock->entangled = false;
	list_each(item, following, &lock->waiters) {
		const struct claim *waiter = claim_at(item);

		precondition(waiter->token == 0);
		lock->entangled |= waiter->keeps || waiter->links > 1;
		locks_reach(engine, waiter, reached);
		if (waiter->keeps)
			holds_reach(engine, kept_find(engine, waiter), reached);
	}
}

static bool is_reached(const struct claim *claim)
{
	for (uint32_t i = 0; i < claim->links; i++)
		if (!list_empty(&claim->link[i].lock->reached))
			return true;
	return false;
}

bool dependents_include_self(struct engine *engine, const struct kept *origin)
{
	struct list reached, *at = &reached;

	precondition(!is_reached(origin->claim));
	list_init(&reached);
	holds_reach(engine, origin, &reached);
	for (unsigned depth = 1; depth < DEPTH_MAX && !is_reached(origin->claim); depth++)
		for (const struct list *last = reached.prev; at != last;) {
			at = at->next;
			waiters_reach(engine, container_of(at, struct lock, reached), &reached);
		}
	const bool found = is_reached(origin->claim);

	while (!list_empty(&reached))
		list_remove(reached.next);
	return found;
}

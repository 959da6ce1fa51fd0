/* See lull.h. */
#include "lull.h"

#include <stdlib.h>
#include <string.h>

#include "state.h"

int lull_compare(const void *name, const struct tree_node *node)
{
	return strcmp(name, container_of(node, const struct lull, by_name)->name);
}

static struct lull *lull_find(const struct engine *engine, const char *name)
{
	struct tree_node *node = tree_find(&engine->lulls, name);

	return node ? container_of(node, struct lull, by_name) : nullptr;
}

/* Returns the lull of a name, which it creates if need be, or NULL if there is no memory. */
static struct lull *lull_get(struct engine *engine, const char *name)
{
	struct lull *lull = lull_find(engine, name);

	if (lull || !(lull = engine_alloc(engine, sizeof(*lull) + strlen(name) + 1)))
		return lull;
	*lull = (struct lull){};
	strcpy(lull->name, name);
	timer_init(&lull->timer);
	tree_insert(&engine->lulls, lull->name, &lull->by_name);
	return lull;
}

static void lull_arm(struct engine *engine, struct lull *lull, uint64_t until_ns, bool queues)
{
	lull->queues = queues;
	timer_set(&engine->lull_ends, &lull->timer, until_ns);
	if (engine->dying_until_ns < until_ns)
		engine->dying_until_ns = until_ns;
}

void lulls_begin(struct engine *engine, const struct claim *claim, bool queues)
{
	for (uint32_t i = 0; i < claim->links; i++) {
		struct lull *lull = lull_get(engine, claim->link[i].lock->name);

		if (lull)
			lull_arm(engine, lull, deadline_after(engine->now.mono_ns, DYING_MS),
				queues);
	}
}

void lulls_extend(struct engine *engine, const struct record *record, uint64_t until_ns)
{
	char name[NAME_MAX_LEN + 1];

	for (const char *names = record->names; names_next(&names, name);) {
		struct lull *lull = lull_find(engine, name);

		if (lull)
			lull_arm(engine, lull, until_ns, lull->queues);
	}
}

bool lulls_replay(struct engine *engine, const struct claim *claim, int64_t wall_ms)
{
	for (uint32_t i = 0; i < claim->links; i++) {
		struct lull *lull = lull_get(engine, claim->link[i].lock->name);

		if (!lull)
			return false;
		lull->wall_ms = wall_ms;
	}
	return true;
}

/* A break that is dated in the future is from before the clock was set back, and may be hours old. */
void lulls_recover(struct engine *engine, bool same_boot)
{
	const struct now *now = &engine->now;

	for (struct tree_node *node = tree_first(&engine->lulls); node;) {
		struct lull *lull = container_of(node, struct lull, by_name);
		const uint64_t until_ns = deadline_by_wall(
			now->mono_ns, now->wall_ms, lull->wall_ms + DYING_MS, DYING_MS);

		node = tree_next(node);
		if (lull->timer.deadline_ns != NEVER)
			continue;
		if (same_boot && until_ns > now->mono_ns && lull->wall_ms <= now->wall_ms)
			lull_arm(engine, lull, until_ns, true);
		else
			lull_end(engine, lull);
	}
}

void lull_end(struct engine *engine, struct lull *lull)
{
	struct lock *lock = lock_find(engine, lull->name);

	if (lull->queues &&
		engine->pooled) /* the name may be a slot that a pool's waiter can take */
		freeze_touch(engine, nullptr);
	else if (lull->queues && lock)
		lock_touch(engine, lock);
	timer_set(&engine->lull_ends, &lull->timer, NEVER);
	tree_remove(&engine->lulls, &lull->by_name);
	free(lull);
}

void lulls_end_next(struct engine *engine)
{
	const uint64_t due_ns = timers_next(&engine->lull_ends);

	for (struct timer *timer; (timer = timers_due(&engine->lull_ends, due_ns));)
		lull_end(engine, container_of(timer, struct lull, timer));
}

bool lull_blocks(const struct engine *engine, const char *name)
{
	const struct lull *lull = lull_find(engine, name);

	return lull && lull->queues;
}

uint64_t lull_until_ns(const struct engine *engine, const char *name)
{
	const struct lull *lull = lull_find(engine, name);

	return lull && lull->timer.deadline_ns != NEVER ? lull->timer.deadline_ns : 0;
}

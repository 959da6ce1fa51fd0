/* Tests what must hold for groups at fair names, which the naive model leaves out.
 *
 *	fair_test FIRST LAST: runs the random lives of these seeds, instead of the usual few. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/rules/fair.h"
#include "core/rules/queue.h"
#include "core/state/state.h"
#include "harness/declared_deed.h"
#include "harness/deed.h"
#include "harness/life.h"

#define STEPS 3000
#define LIVES 6
#define WAITERS_MAX 128
#define WORKERS 24

static struct lock *lock_at(const struct tree_node *node)
{
	return container_of(node, struct lock, by_name);
}

/* Returns true if a waiter wants several names that are no slots. */
static bool is_group(const struct claim *claim)
{
	unsigned names = 0;

	for (uint32_t i = 0; i < claim->links; i++)
		names += !claim->pooled || !strchr(claim->link[i].lock->name, '.');
	return names > 1;
}

/* Checks that nobody has passed a waiter whom the rules protect. */
static void check_pair(const struct claim *ahead, const struct claim *behind)
{
	if (ahead->first)
		return;
	CHECK(!behind->first);
	if (ahead->user == behind->user ||
		(is_group(ahead) && is_group(behind) && !claims_same_names(ahead, behind)))
		CHECK(ahead->queued_ns <= behind->queued_ns);
}

static void check_queue(const struct engine *engine, const struct lock *lock)
{
	list_each(item, following, &lock->waiters) {
		const struct claim *claim = claim_at(item);

		CHECK(claim->state != CLAIM_WAITING || claim_frozen(engine, claim) ||
			!claim_admissible(engine, claim));
		for (const struct list *at = following; at != &lock->waiters; at = at->next) {
			CHECK(link_at(item)->order < link_at(at)->order);
			check_pair(claim, claim_at(at));
		}
	}
}

static bool is_among(const struct claim *claim, const struct claim **claims, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (claims[i] == claim)
			return true;
	return false;
}

/* Returns true if only those in `gone` stand before a waiter, in all its queues. */
static bool is_next(const struct claim *claim, const struct claim **gone, size_t count)
{
	for (const struct link *link = claim->link; link < claim->link + claim->links; link++)
		if (link->place.prev != &link->lock->waiters &&
			!is_among(claim_at(link->place.prev), gone, count))
			return false;
	return true;
}

/* Checks that all queues agree on one order, by taking out each waiter that is first in all of its own. */
static void check_one_order(const struct engine *engine)
{
	const struct claim *gone[WAITERS_MAX];
	size_t count = 0, before;

	CHECK(engine->has[LIMIT_WAITERS] <= WAITERS_MAX);
	do {
		before = count;
		for (struct tree_node *n = tree_first(&engine->locks); n; n = tree_next(n))
			list_each(item, following, &lock_at(n)->waiters)
				if (!is_among(claim_at(item), gone, count) &&
					is_next(claim_at(item), gone, count))
					gone[count++] = claim_at(item);
	} while (count > before);
	CHECK_EQUAL(count, engine->has[LIMIT_WAITERS]);
}

static void check_queues(const struct engine *engine)
{
	for (struct tree_node *n = tree_first(&engine->locks); n; n = tree_next(n))
		check_queue(engine, lock_at(n));
	check_one_order(engine);
}

static void live(uint64_t seed)
{
	struct world *w = world_create();
	struct life life = {.seed = seed, .named = true, .fair = true, .fair_groups = true};

	for (int i = 0; i < STEPS; i++) {
		const struct act act = life_choose(&life, w);

		life_do(w, &act);
		if (act.kind != ACT_STALL)
			check_queues(w->engine);
	}
	CHECK(log_has(w, "\"event\":\"first\"") && log_has(w, "\"event\":\"cancel\""));
	world_destroy(w);
}

static void lives(void)
{
	for (uint64_t seed = 1; seed <= LIVES; seed++)
		live(seed);
}

/* Each worker asks again as soon as it has released. Half of them are one user's. */
static void saturate(uint64_t seed)
{
	static const char *const specs[] = {"m", "m@shared", "d", "g", "g@take=2", "g@take=3",
		"g.0", "g.0@take=2", "g+d", "g+m", "d+m", "g.2+m"};
	static const char *const files[] = {
		"m@fair", "d@fair", "g@slots=named,fair", "g.0", "g.1", "g.2"};
	struct world *w = world_create();
	uint64_t ids[WORKERS] = {0};
	char who[16];

	for (size_t i = 0; i < sizeof(files) / sizeof(*files); i++)
		declares(w, files[i], 0666);
	for (int step = 0; step < STEPS; step++) {
		const int i = (int)(check_random(&seed) % WORKERS);

		if (ids[i] && pending(w, ids[i]))
			continue;
		if (ids[i])
			closes_id(w, ids[i]);
		snprintf(who, sizeof(who), "u%d/%d", i < WORKERS / 2 ? 0 : 1 + i % 3, i + 1);
		ids[i] = opens(
			w, who, specs[check_random(&seed) % (sizeof(specs) / sizeof(*specs))]);
		advance(w, 1);
		check_queues(w->engine);
	}
	for (int i = 0; i < WORKERS; i++)
		CHECK(ids[i] > w->n_requests / 3);
	world_destroy(w);
}

static void nobody_starves(void)
{
	for (uint64_t seed = 1; seed <= LIVES; seed++)
		saturate(seed);
}

int main(int argc, char **argv)
{
	static const struct check_case cases[] = {
		{"all queues keep one order", lives},
		{"nobody starves", nobody_starves},
	};

	if (argc != 3)
		return CHECK_RUN(cases);
	for (uint64_t s = strtoull(argv[1], NULL, 10); s <= strtoull(argv[2], NULL, 10); s++)
		live(s);
	return 0;
}

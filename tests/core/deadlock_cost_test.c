/* Tests how much work deadlock detection takes as the number of waiters grows. The work is counted in search steps. */
#include <stdio.h>

#include "core/rules/deadlock.h"
#include "harness/story.h"

static struct effects fx;

static void step(struct engine *engine, const struct event *event)
{
	fx.n_records = fx.n_answers = 0;
	engine_step(engine, event, &fx);
}

/* Lets process `pid` ask for a lock. Its claim gets the returned id. */
static uint64_t ask(struct engine *engine, int32_t pid, const char *format, int number)
{
	static uint64_t id;
	const struct spec_defaults defaults = {.ttl_ms = TIME_NONE, .timeout_ms = TIME_NONE};
	char text[SPEC_ROOM];
	struct spec spec;
	const int len = snprintf(text, sizeof(text), format, number);
	struct event event = {.kind = EVENT_ACQUIRE, .id = ++id, .spec = &spec, .request = &fx};

	CHECK_EQUAL(spec_parse(text, (size_t)len, &defaults, &spec), OK);
	event.who = (struct actor){.process.pid = pid, .tid = pid, .owner = "someone"};
	step(engine, &event);
	return id;
}

static void look(struct engine *engine, uint64_t waiter, uint64_t hold)
{
	const struct event event = {.kind = EVENT_SUSPECT,
		.id = waiter,
		.holds = &hold,
		.n_holds = 1,
		.complete = true};

	step(engine, &event);
}

static struct engine *engine_ready(void)
{
	struct engine *engine = engine_create();
	struct record record;

	CHECK(engine);
	record_init(&record, RECORD_CHECKPOINT, 0);
	engine_checkpoint(engine, &record);
	engine_checkpointed(engine, &record);
	return engine;
}

/* Each of `count` processes holds one lock and waits for another. Further processes may wait for `others`. */
static uint64_t steps_of(int count, const char *held, const char *wanted, const char *others)
{
	struct engine *engine = engine_ready();

	ask(engine, 1, "x", 0);
	const uint64_t first = ask(engine, 2, "y", 0) + 1, n = (uint64_t)count;

	for (int i = 0; i < count; i++)
		ask(engine, 10 + i, held, i);
	for (int i = 0; i < count; i++)
		ask(engine, 10 + i, wanted ? wanted : held, i + 1 < count ? i + 1 : -1);
	for (int i = 0; others && i < count; i++)
		ask(engine, 100000 + i, others, i);
	for (uint64_t i = 0; i < n; i++)
		look(engine, first + n + i, first + i);
	const uint64_t steps = deadlock_steps(engine);

	CHECK_EQUAL(engine_counters(engine)->denials[REASON_DEADLOCK], 0);
	engine_destroy(engine);
	return steps;
}

static void is_linear(const char *held, const char *wanted, const char *others)
{
	const uint64_t few = steps_of(1000, held, wanted, others);
	const uint64_t many = steps_of(10000, held, wanted, others);

	printf("%llu steps, then %llu\n", (unsigned long long)few, (unsigned long long)many);
	CHECK(few >= 1000 && many <= 11 * few);
}

static void one_queue(void)
{
	is_linear("own%d", "x", NULL);
	is_linear("own%d", "x", "own%d");
}

static void groups(void)
{
	is_linear("own%d", "x+y", NULL);
}

static void readers(void)
{
	is_linear("db@shared", "x", "db");
}

static void chain(void)
{
	is_linear("link%d", NULL, NULL);
}

/* Returns the number of denials in a ring of processes that each wait for the next. */
static uint64_t ring_denials(int count)
{
	struct engine *engine = engine_ready();

	for (int i = 0; i < count; i++)
		ask(engine, 10 + i, "ring%d", i);
	for (int i = 0; i < count; i++) {
		const uint64_t waiter = ask(engine, 10 + i, "ring%d", (i + 1) % count);

		look(engine, waiter, waiter - (uint64_t)count);
	}
	const uint64_t denials = engine_counters(engine)->denials[REASON_DEADLOCK];

	engine_destroy(engine);
	return denials;
}

static void longest_cycle(void)
{
	CHECK_EQUAL(ring_denials(32), 1);
	CHECK_EQUAL(ring_denials(33), 0);
}

/* A chain of 400 waiting readers is too deep and too wide to follow, but the writer's own hold is still found. */
static void search_is_bounded(void)
{
	struct engine *engine = engine_ready();
	const uint64_t first = ask(engine, 1, "link0", 0) + 1;

	for (int i = 1; i <= 400; i++)
		ask(engine, 1 + i, "link%d", i);
	for (int i = 1; i <= 400; i++)
		ask(engine, 1 + i, "shelf@shared", 0);
	for (int i = 1; i <= 400; i++)
		look(engine, ask(engine, 1 + i, "link%d", i - 1), first + (uint64_t)i - 1);
	const uint64_t own = ask(engine, 1000, "shelf@shared", 0), before = deadlock_steps(engine);

	look(engine, ask(engine, 1000, "link400+shelf", 0), own);
	CHECK_EQUAL(engine_counters(engine)->denials[REASON_DEADLOCK], 1);
	CHECK(deadlock_steps(engine) - before < 101000);
	engine_destroy(engine);
}

/* All hosts of a cluster give up at the same place in a queue, whatever their version. */
static void queue_too_long(void)
{
	struct engine *engine = engine_ready();
	const uint64_t own = ask(engine, 1, "x", 0);

	for (int i = 0; i < 100000; i++)
		ask(engine, 2, "x", 0);
	look(engine, ask(engine, 1, "x", 0), own);
	CHECK_EQUAL(engine_counters(engine)->denials[REASON_DEADLOCK], 1);
	ask(engine, 2, "x", 0);
	look(engine, ask(engine, 1, "x", 0), own);
	CHECK_EQUAL(engine_counters(engine)->denials[REASON_DEADLOCK], 1);
	engine_destroy(engine);
}

/* The host's cache of intact holds depends on this count. */
static void losses_are_counted(void)
{
	struct world *w = world_create();

	opens(w, "alice", "a");
	closes(w, "alice", "a");
	opens(w, "alice", "a@ttl=1s");
	CHECK_EQUAL(engine_losses(w->engine), 0);
	advance(w, 1000);
	CHECK_EQUAL(engine_losses(w->engine), 1);
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"waiters of one queue that each hold a lock", one_queue},
		{"waiters for a group", groups},
		{"readers that writers wait for", readers},
		{"each waits for the next", chain},
		{"the quick test reaches as far as the search", longest_cycle},
		{"the search is bounded", search_is_bounded},
		{"the search gives up in a very long queue", queue_too_long},
		{"lost holds are counted", losses_are_counted},
	};

	return CHECK_RUN(cases);
}

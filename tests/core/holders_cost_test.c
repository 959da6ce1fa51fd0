/* Tests how the engine's work grows with the number of holders of one lock. To measure the work, it links a build of the
 * engine that counts the basic blocks it executes. */
#include <stdio.h>
#include <string.h>

#include "core/engine.h"
#include "core/rules/file_lock.h"
#include "core/rules/hosts.h"
#include "core/state/node.h"
#include "harness/check.h"

#define FEW 200
#define WAITER 100000 /* the numbers of waiters begin here */

static struct engine *engine;
static struct effects fx;
static uint64_t blocks, next_id;
static int count; /* of holders */

void __sanitizer_cov_trace_pc(void); /* NOLINT: the compiler chooses the name */

void __sanitizer_cov_trace_pc(void)
{
	blocks++;
}

/* Steps, with the ticks that finish the step. Process `who` is the actor. Returns the id of the event. */
static uint64_t step(int who, struct event event)
{
	char owner[16];

	snprintf(owner, sizeof(owner), "job%d", who);
	event.who = (struct actor){.process.pid = who + 1, .tid = who + 1, .owner = owner};
	event.id = event.id ? event.id : ++next_id;
	event.request = &fx;
	const uint64_t id = event.id;

	do {
		fx.n_records = fx.n_answers = 0;
		engine_step(engine, &event, &fx);
		event = (struct event){.kind = EVENT_TICK};
	} while (engine_deadline(engine) == 0);
	return id;
}

static const struct spec *spec_of(const char *format)
{
	const struct spec_defaults defaults = {.ttl_ms = TIME_NONE, .timeout_ms = TIME_NONE};
	static struct spec spec;
	char text[SPEC_MAX + 1];
	const int len = snprintf(text, sizeof(text), format, count);

	CHECK_EQUAL(spec_parse(text, (size_t)len, &defaults, &spec), OK);
	return &spec;
}

/* Returns each number below `count` once, in an order that is neither that of arrival nor its reverse. */
static int shuffled(int i)
{
	return i * 37 % count;
}

static void expect_totals(int holders, int waiters)
{
	CHECK_EQUAL(engine_totals(engine).holders, holders);
	CHECK_EQUAL(engine_totals(engine).waiters, waiters);
}

/* Holders renew by token and by name, while others try. Then they hand over to waiters. */
static void opens(const char *held, const char *wanted, const char *tried, int granted)
{
	for (int i = 0; i < 2 * count; i++)
		step(i,
			(struct event){
				.kind = EVENT_ACQUIRE, .spec = spec_of(i < count ? held : wanted)});
	expect_totals(count, count);
	for (int i = 0; i < count; i++) {
		const struct process_id self = {.pid = i + 1};
		uint64_t id;

		CHECK_EQUAL(engine_renewable(engine, "x", (uint64_t)i + 1, &(struct actor){0}, &id),
			OK);
		step(i,
			(struct event){.kind = EVENT_RENEW_NAME,
				.name = "x",
				.family = &self,
				.relatives = 1,
				.ttl_ms = 5000});
		step(WAITER, (struct event){.kind = EVENT_ACQUIRE, .spec = spec_of(tried)});
		CHECK_EQUAL(engine_lease(engine, "x"), 0);
	}
	CHECK_EQUAL(engine_counters(engine)->renewals, count);
	for (int i = 0; i < count; i++)
		step(0, (struct event){.kind = EVENT_CLOSE, .id = (uint64_t)shuffled(i) + 1});
	expect_totals(granted, count - granted);
}

static void readers(void)
{
	opens("x@shared", "x", "x@timeout=0", 1);
}

static void slots(void)
{
	opens("x@slots=%d", "x@slots=%d", "x@slots=%d,timeout=0", count);
}

static void leases(void)
{
	struct spec lease = *spec_of("x@slots=%d,ttl=1h");
	const struct spec *spec = &lease;

	lease.reenter = true;
	for (int i = 0; i < 2 * count; i++)
		step(i, (struct event){.kind = EVENT_LEASE_TAKE, .spec = spec});
	expect_totals(count, count);
	for (int i = 0; i < count; i++) {
		step(i, (struct event){.kind = EVENT_LEASE_TAKE, .spec = spec});
		step(i, (struct event){.kind = EVENT_LEASE_RENEW, .spec = spec, .ttl_ms = 5000});
	}
	CHECK_EQUAL(engine_counters(engine)->renewals, 2 * count);
	for (int i = 0; i < count; i++)
		step(shuffled(i), (struct event){.kind = EVENT_LEASE_REMOVE, .spec = spec});
	expect_totals(count, 0);
}

/* How the processes lock a file. */
static struct usage {
	enum hold_kind kind;
	bool ranges;    /* they lock the byte 0 shared, and not the whole file */
	bool own_byte;  /* they also write a byte each, and the waiters want those */
	bool inherited; /* all use one open file */
} usage;

/* Returns an event about one byte, or about the whole file if `byte` is negative. */
static struct event on_file(enum event_kind kind, int who, int byte, enum mode mode)
{
	static struct spec spec = {.names = "run/x",
		.slots = 1,
		.ttl_ms = TIME_NONE,
		.timeout_ms = TIME_NONE,
		.frozen_wait = true};

	spec.mode = mode;
	return (struct event){.kind = kind,
		.hold = usage.kind,
		.spec = &spec,
		.locker = {.file = 1,
			.handle = usage.inherited ? 1 : (uint64_t)who + 1,
			.owner = (uint64_t)who + 1,
			.start = byte < 0 ? 0 : (uint64_t)byte,
			.tail = byte < 0 ? 0 : INT64_MAX - (uint64_t)byte}};
}

static void file(void)
{
	const int head = usage.ranges ? 0 : -1;

	for (int i = 0; i < count; i++) {
		step(i, on_file(EVENT_ACQUIRE, i, head, MODE_SHARED));
		if (usage.own_byte)
			step(i, on_file(EVENT_ACQUIRE, i, 1 + shuffled(i), MODE_EXCLUSIVE));
	}
	for (int i = 0; i < count; i++) {
		const struct event asked = on_file(EVENT_ACQUIRE, WAITER + i,
			usage.own_byte ? 1 + shuffled(i) : head, MODE_EXCLUSIVE);

		CHECK(file_blocker(engine, &asked) != 0);
		step(WAITER + i, asked);
	}
	expect_totals(count, count);
	for (int i = 0; i < count; i++) {
		const struct event unlock = on_file(EVENT_UNLOCK, i, -1, MODE_SHARED);

		CHECK(file_has_locks(engine, &unlock));
		step(i, unlock);
	}
	expect_totals(usage.own_byte ? count : 1, usage.own_byte ? 0 : count - 1);
}

static uint64_t blocks_of(void (*work)(void), int holders)
{
	struct settings settings;
	struct record record;

	CHECK((engine = engine_create()));
	record_init(&record, RECORD_CHECKPOINT, 0);
	engine_checkpoint(engine, &record);
	engine_checkpointed(engine, &record);
	settings = *hosts_settings(engine);
	settings.rules = RULES;
	for (int limit = 0; limit < LIMITS; limit++)
		settings.limits.user[limit] = settings.limits.total[limit] = 100000;
	step(0, (struct event){.kind = EVENT_SETTINGS, .settings = &settings});
	count = holders;
	blocks = next_id = 0;
	work();
	const uint64_t result = blocks;

	engine_destroy(engine);
	return result;
}

/* The depth of the trees adds a half, and that of the waiters behind a range counts twice. */
static void is_linear(void (*work)(void))
{
	const uint64_t few = blocks_of(work, FEW), many = blocks_of(work, 10 * FEW);

	printf("%llu blocks, then %llu\n", (unsigned long long)few, (unsigned long long)many);
	CHECK(few >= 100 * FEW && many <= 19 * few);
}

static void shared_holds(void)
{
	is_linear(readers);
}

static void pool(void)
{
	is_linear(slots);
}

static void pool_of_leases(void)
{
	is_linear(leases);
}

static void whole_file(void)
{
	usage = (struct usage){.kind = HOLD_FLOCK};
	is_linear(file);
	usage = (struct usage){.kind = HOLD_FCNTL, .inherited = true};
	is_linear(file);
}

static void one_range(void)
{
	usage = (struct usage){.kind = HOLD_FCNTL, .ranges = true};
	is_linear(file);
}

static void own_ranges(void)
{
	usage = (struct usage){.kind = HOLD_FCNTL, .ranges = true, .own_byte = true};
	is_linear(file);
}

static void declare(const char *file)
{
	struct change change = {.type = NODE_FILE, .mode = 0666, .at.folder = NODE_DECLARED};

	strcpy(change.at.name, file);
	fx.n_records = fx.n_answers = fx.n_paths = 0;
	engine_step(engine,
		&(struct event){.kind = EVENT_CHANGE,
			.record = RECORD_CREATE,
			.change = &change,
			.who = {.owner = "root", .privileged = true}},
		&fx);
	CHECK(fx.n_records == 1 && engine_logged(engine, fx.records, "") == OK);
}

static const char *pool_file, *turn_spec;

/* Counts FEW hand-overs of `turn_spec` in a queue of `count`, where `pool_file` and eight names under it are declared. */
static void turns(void)
{
	declare(pool_file);
	for (char slot[] = "p.0"; slot[2] < '8'; slot[2]++)
		declare(slot);
	for (int i = 0; i < count + FEW; i++) {
		if (i == count)
			blocks = 0;
		step(i, (struct event){.kind = EVENT_ACQUIRE, .spec = spec_of(turn_spec)});
		if (i >= count)
			step(0,
				(struct event){
					.kind = EVENT_CLOSE, .id = (uint64_t)(i - count) + 1});
	}
	CHECK_EQUAL(engine_counters(engine)->releases, FEW);
}

/* Only the depth of the trees grows. */
static void named_queue(void)
{
	static const char *const specs[] = {"p.3", "p", "p@take=3", "p+q"};

	pool_file = "p@slots=named";
	for (size_t i = 0; i < sizeof(specs) / sizeof(specs[0]); i++) {
		turn_spec = specs[i];
		const uint64_t few = blocks_of(turns, 20), many = blocks_of(turns, 1000);

		printf("%llu blocks, then %llu\n", (unsigned long long)few,
			(unsigned long long)many);
		CHECK(2 * many <= 3 * few);
	}
}

static void beside_named_slots(void)
{
	turn_spec = "deploy";
	pool_file = "p";
	const uint64_t plain = blocks_of(turns, 1);

	pool_file = "p@slots=named";
	const uint64_t beside = blocks_of(turns, 1);

	printf("%llu blocks, then %llu\n", (unsigned long long)plain, (unsigned long long)beside);
	CHECK(100 * beside <= 103 * plain);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"shared holds", shared_holds},
		{"slots", pool},
		{"leases with slots", pool_of_leases},
		{"shared locks on a whole file", whole_file},
		{"readers of one byte", one_range},
		{"a byte for each holder", own_ranges},
		{"a grant of a named slot does not grow with the queue", named_queue},
		{"a plain lock costs the same beside named slots", beside_named_slots},
	};

	return CHECK_RUN(cases);
}

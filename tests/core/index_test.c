/* Tests that the index over a lock's holders and waiters changes no result. The same random events run three times: with
 * the index, without it, and with an index that often runs out of memory. */
#include <stdio.h>
#include <string.h>

#include "core/engine.h"
#include "core/rules/file_lock.h"
#include "core/rules/hosts.h"
#include "core/state/node.h"
#include "harness/check.h"

#define SEEDS 40
#define STEPS 2000
#define PEOPLE 12
#define BYTES 10

void *__real_calloc(size_t count, size_t size);
void *__wrap_calloc(size_t count, size_t size);

static unsigned failing; /* every so many calls of calloc(3) fail; 0: none */
static struct engine *engine;
static uint64_t dice, digest, last_id, last_token;

void *__wrap_calloc(size_t count, size_t size)
{
	static unsigned calls;

	if (!failing)
		return __real_calloc(count, size);
	return ++calls % failing == 0 ? NULL : __real_calloc(count, size);
}

static uint32_t below(uint32_t limit)
{
	dice = dice * 6364136223846793005ULL + 1442695040888963407ULL;
	return (uint32_t)(dice >> 33) % limit;
}

static void note(uint64_t value)
{
	digest = (digest ^ value ^ digest >> 29) * 0x100000001b3ULL;
}

static void step(const struct event *event)
{
	static struct effects fx;

	fx.n_records = fx.n_answers = 0;
	engine_step(engine, event, &fx);
	for (const struct record *record = fx.records; record < fx.records + fx.n_records;
		record++) {
		note(record->kind);
		note(record->token);
		for (const char *c = record->names; *c; c++)
			note((uint64_t)*c);
		note((uint64_t)record->pid);
		note(record->slot.count ? record->slot.numbers[0] : 0);
		last_token = record->kind == RECORD_ACQUIRE ? record->token : last_token;
	}
	for (size_t i = 0; i < fx.n_answers; i++) {
		note(fx.answers[i].id);
		note(fx.answers[i].err);
	}
	note(engine_deadline(engine));
}

/* Fills in a lock or an unlock of the file. Open files and owners are shared in every way. */
static void on_file(struct event *event, struct spec *spec)
{
	const uint32_t start = below(BYTES), last = start + below(3);

	*spec = (struct spec){.names = "run/x", .slots = 1, .ttl_ms = TIME_NONE};
	spec->frozen_wait = true;
	spec->timeout_ms = below(3) ? TIME_NONE : 0;
	spec->mode = below(3) ? MODE_SHARED : MODE_EXCLUSIVE;
	event->kind = below(5) < 2 ? EVENT_ACQUIRE : EVENT_UNLOCK;
	event->hold = below(6) ? HOLD_FCNTL : HOLD_FLOCK;
	event->locker = (struct locker){.file = 1, .owner = (uint64_t)event->who.tid};
	event->locker.handle = below(4) ? event->locker.owner : 1 + below(PEOPLE);
	if (event->kind == EVENT_UNLOCK && !below(3)) {
		event->unlock = below(2) ? UNLOCK_FLUSH : UNLOCK_RELEASE;
	} else if (event->hold == HOLD_FCNTL && below(8)) {
		event->locker.start = start;
		event->locker.tail = INT64_MAX - (uint64_t)last;
	}
	note(file_blocker(engine, event));
	note(file_has_locks(engine, event));
}

/* Fills in a request about a pool of holds and leases. */
static void on_pool(struct event *event, struct spec *spec)
{
	static const enum event_kind kinds[] = {EVENT_ACQUIRE, EVENT_LEASE_TAKE, EVENT_LEASE_TAKE,
		EVENT_LEASE_REMOVE, EVENT_LEASE_RENEW, EVENT_RENEW_NAME};

	*spec = (struct spec){.names = "x", .mode = MODE_EXCLUSIVE, .slots = 7, .ttl_ms = 300};
	spec->timeout_ms = 200;
	spec->take = below(3) ? 1 : 2 + below(2);
	event->kind = kinds[below(sizeof(kinds) / sizeof(kinds[0]))];
	event->name = spec->names;
	spec->reenter = event->kind == EVENT_LEASE_TAKE && below(2);
}

/* Turns that into a request about the pool with named slots. */
static void on_named(struct spec *spec)
{
	static const char *const names[] = {"n", "n", "n", "n.a", "n.b", "n+z", "n.c+z"};

	strcpy(spec->names, names[below(sizeof(names) / sizeof(names[0]))]);
	spec->slots = 1;
	spec->ttl_ms = 40;
}

static void declare(const char *file)
{
	static struct effects fx;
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

/* Fills in the end of a recent wait or hold, or a tick. */
static void ending(struct event *event)
{
	const uint32_t choice = below(60);

	event->kind = choice == 0 ? EVENT_STOP
		: choice < 8      ? EVENT_BREAK
		: choice < 30     ? EVENT_INTERRUPT
				  : EVENT_TICK;
	event->name = below(2) ? "x" : "run/x";
	event->token = last_token - below(8);
	if (event->kind == EVENT_INTERRUPT)
		event->id -= below(20);
}

static void event_random(uint64_t now_ns)
{
	const struct process_id family[] = {{.pid = 1 + (int32_t)below(PEOPLE)}, {.pid = 1}};
	const uint32_t choice = below(13);
	char owner[16];
	struct spec spec;
	struct event event = {
		.id = ++last_id, .spec = &spec, .request = &spec, .ttl_ms = TIME_NONE};

	snprintf(owner, sizeof(owner), "job%d", (int)family[0].pid);
	event.now = (struct now){.mono_ns = now_ns, .boot_ns = now_ns};
	event.who = (struct actor){.process = family[0], .tid = family[0].pid, .owner = owner};
	event.family = family;
	event.relatives = 2;
	if (choice < 6)
		on_file(&event, &spec);
	else if (choice < 11)
		on_pool(&event, &spec);
	else
		ending(&event);
	if (choice >= 8 && choice < 11)
		on_named(&spec);
	step(&event);
}

static uint64_t digest_of(uint64_t seed, unsigned fails)
{
	struct settings settings;
	struct record record;

	CHECK((engine = engine_create()));
	record_init(&record, RECORD_CHECKPOINT, 0);
	engine_checkpoint(engine, &record);
	engine_checkpointed(engine, &record);
	settings = *hosts_settings(engine);
	settings.rules = RULES;
	step(&(struct event){.kind = EVENT_SETTINGS, .settings = &settings});
	declare("n@slots=named");
	declare("n.a");
	declare("n.b");
	declare("n.c");
	dice = seed;
	digest = last_id = last_token = 0;
	failing = fails;
	for (uint64_t i = 1; i <= STEPS; i++)
		event_random(i * 3000000);
	failing = 0;
	CHECK(!engine_starved(engine) && engine_counters(engine)->grants > STEPS / 20);
	engine_destroy(engine);
	return digest;
}

static void same_results(void)
{
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		const uint64_t without = digest_of(seed, 1);

		CHECK_EQUAL(digest_of(seed, 0), without);
		CHECK_EQUAL(digest_of(seed, 2 + seed % 7), without);
	}
}

int main(void)
{
	static const struct check_case cases[] = {{"the index changes no result", same_results}};

	return CHECK_RUN(cases);
}

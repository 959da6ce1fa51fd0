/* Tests compatibility with the release that knows only rules version 1. Under that version, the engine must give exactly
 * the same audit lines, answers and saved state as that release. The expected hash comes from this program, built against
 * the engine of commit 8bc865d. */
#include <string.h>

#include "core/base/spec.h"
#include "core/engine.h"
#include "harness/check.h"

#define STEPS 20000
#define RELEASE_HASH 6644700444797741846ULL

static uint64_t seed = 1, hash;

static uint32_t below(uint32_t limit)
{
	return (uint32_t)(check_random(&seed) % limit);
}

#define ANY(table) (table)[below(sizeof(table) / sizeof((table)[0]))]

static void hash_add(struct text *text)
{
	CHECK(!text->failed);
	for (size_t i = 0; i < text->len; i++)
		hash = (hash ^ (unsigned char)text->data[i]) * 0x100000001b3;
	text_finish(text);
}

static void step(struct engine *engine, const struct event *event)
{
	static struct effects fx;
	struct text text = {0};

	fx.n_records = fx.n_answers = fx.n_paths = 0;
	engine_step(engine, event, &fx);
	for (size_t i = 0; i < fx.n_records; i++)
		record_write(&fx.records[i], "box", &text);
	for (size_t i = 0; i < fx.n_answers; i++)
		text_u64(&text, fx.answers[i].id * 100 + fx.answers[i].err);
	hash_add(&text);
}

static void spec_choose(enum event_kind kind, struct spec *spec)
{
	static const char *const opens[] = {"a", "a@try", "a@shared,timeout=90ms", "b@ttl=50ms",
		"a+b@timeout=200ms", "b@frozen=wait", "c@slots=2", "c+d@slots=2,timeout=80ms",
		"d@try"};
	static const char *const leases[] = {"a", "b", "b@owner=ci", "c", "d", "e", "e@owner=ci"};
	const struct spec_defaults none = {TIME_NONE, TIME_NONE};
	const char *text = kind == EVENT_ACQUIRE ? ANY(opens) : ANY(leases);

	if (kind == EVENT_ACQUIRE) {
		CHECK(spec_parse(text, strlen(text), &none, spec) == OK);
	} else {
		CHECK(lease_parse(text, strlen(text), spec) == OK);
		spec->ttl_ms = 10 + below(200);
	}
}

static struct actor actor_choose(const struct spec *spec)
{
	const uint32_t host = 1 + below(3), uid = below(3);

	return (struct actor){.process = {7 + (int32_t)uid, host, 1},
		.tid = 7 + (int32_t)uid,
		.uid = uid,
		.privileged = uid == 0,
		.owner = spec->owner[0] ? spec->owner : "user"};
}

/* Sends a random event that a host of the release can propose. A lease's id is not among `opens`. */
static void act(struct engine *engine, struct now now, uint64_t number)
{
	static const enum event_kind kinds[] = {EVENT_ACQUIRE, EVENT_ACQUIRE, EVENT_ACQUIRE,
		EVENT_CLOSE, EVENT_CLOSE, EVENT_CLOSE, EVENT_WITHDRAW, EVENT_YIELD,
		EVENT_RENEW_NAME, EVENT_BREAK, EVENT_LEASE_TAKE, EVENT_LEASE_TAKE, EVENT_LEASE_OPEN,
		EVENT_LEASE_RENEW, EVENT_LEASE_REMOVE, EVENT_FREEZE, EVENT_UNFREEZE, EVENT_TICK,
		EVENT_TICK, EVENT_GONE};
	static const char *const names[] = {"a", "b", "c", "d", "e"};
	static uint64_t opens[8];
	uint64_t *open = &ANY(opens);
	struct spec spec;
	struct event event = {.kind = ANY(kinds), .now = now, .spec = &spec, .relatives = 1};

	spec_choose(event.kind, &spec);
	event.who = actor_choose(&spec);
	event.family = &event.who.process;
	event.name = ANY(names);
	event.ttl_ms = 1 + below(40);
	event.token = engine_token(engine, *open);
	event.id = claim_id(event.who.process.host, number);
	if (event.kind == EVENT_ACQUIRE)
		*open = event.id;
	if (event.kind == EVENT_CLOSE || event.kind == EVENT_WITHDRAW || event.kind == EVENT_YIELD)
		event.id = *open;
	if (event.kind == EVENT_GONE)
		event.reason = REASON_GONE;
	if (event.kind != EVENT_CLOSE || !engine_waits(engine, event.id))
		step(engine, &event);
}

static void the_first_rules_write_the_same_bytes(void)
{
	struct engine *engine = engine_create();
	struct record record = record_new(RECORD_CHECKPOINT, 0);

	CHECK(engine);
	engine_checkpoint(engine, &record);
	engine_checkpointed(engine, &record);
	for (uint64_t n = 1; n <= STEPS; n++) {
		const struct now now = {n * 5000000, n * 5000000, (int64_t)n * 5};
		struct text text = {0};

		act(engine, now, n);
		while (engine_deadline(engine) == 0)
			step(engine, &(struct event){.kind = EVENT_TICK, .now = now});
		if (n % 10 == 0)
			engine_save(engine, &text);
		hash_add(&text);
	}
	CHECK(engine_counters(engine)->grants > 1000 && engine_counters(engine)->renewals > 100);
	CHECK_EQUAL(hash, RELEASE_HASH);
	engine_destroy(engine);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"the first rules write the same bytes", the_first_rules_write_the_same_bytes},
	};

	return CHECK_RUN(cases);
}

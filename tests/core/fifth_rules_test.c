/* Tests compatibility with release 0.5.0. Under rules version 5, the engine must give exactly the same audit lines, answers
 * and saved state for jobs as that release. The expected hash comes from this program, built against the engine of commit
 * 31f1912. */
#include <string.h>

#include "core/engine.h"
#include "core/state/node.h"
#include "harness/check.h"

#define STEPS 20000
#define RELEASE_HASH 16011867753262501569ULL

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
	for (size_t i = 0; i < fx.n_records; i++) {
		record_write(&fx.records[i], "box", &text);
		CHECK_EQUAL(engine_logged(engine, &fx.records[i], "box"), OK);
	}
	for (size_t i = 0; i < fx.n_answers; i++)
		text_u64(&text, fx.answers[i].id * 100 + fx.answers[i].err);
	hash_add(&text);
}

static void spec_choose(enum event_kind kind, struct spec *spec)
{
	static const char *const opens[] = {"a@try", "a@shared,try,overdue=90ms",
		"b@ttl=50ms,overdue=1s", "a+b@timeout=20ms,overdue=200ms",
		"c@try,ignore=x,overdue=70ms", "c@try"};
	static const char *const leases[] = {"a", "b@owner=a:grace-0123456789", "c@overdue=40ms"};
	const struct spec_defaults none = {TIME_NONE, TIME_NONE};
	const char *text = kind == EVENT_ACQUIRE ? ANY(opens) : ANY(leases);

	if (kind == EVENT_ACQUIRE) {
		CHECK(spec_parse(text, strlen(text), &none, spec) == OK);
	} else {
		CHECK(lease_parse(text, strlen(text), spec) == OK);
		spec->ttl_ms = 10 + below(200);
	}
#if RULES > 5
	spec->guard = kind == EVENT_ACQUIRE;
#endif
}

static void change_choose(struct event *event, struct change *change)
{
	static const enum record_kind kinds[] = {
		RECORD_CREATE, RECORD_RENAME, RECORD_REMOVE, RECORD_REMOVE};
	static const char *const files[] = {"a@overdue=80ms", "a@overdue=1s", "b@overdue=1s", "b"};

	*change = (struct change){.mode = 0666, .at.folder = NODE_DECLARED};
	event->record = ANY(kinds);
	strcpy(change->at.name, ANY(files));
	if (event->record == RECORD_RENAME) {
		change->to.folder = NODE_DECLARED;
		strcpy(change->to.name, ANY(files));
	}
	event->change = change;
}

/* Sends a random event that a host of the release accepts. */
static void act(struct engine *engine, struct now now, uint64_t number)
{
	static const enum event_kind kinds[] = {EVENT_ACQUIRE, EVENT_ACQUIRE, EVENT_ACQUIRE,
		EVENT_CLOSE, EVENT_CLOSE, EVENT_CLOSE, EVENT_LEASE_TAKE, EVENT_LEASE_REMOVE,
		EVENT_FREEZE, EVENT_UNFREEZE, EVENT_TICK, EVENT_TICK, EVENT_FORGET, EVENT_CHANGE,
		EVENT_IMPORT};
	static const char *const names[] = {"a", "b", "c"},
				 *const freezes[] = {"a", "c@label=x", "b*"};
	static const char *const lines[] = {
		"{\"event\":\"watch\",\"name\":\"a\",\"uid\":1,\"overdue_ms\":50,\"failures\":2,"
		"\"failed_ts\":\"2026-01-01T00:00:00.000Z\"}",
		"{\"event\":\"freeze\",\"name\":\"b\",\"owner\":\"u\",\"uid\":0,\"ttl_ms\":30,"
		"\"expires_at\":\"1970-01-01T00:00:50.020Z\"}"};
	static uint64_t opens[4];
	uint64_t *open = &ANY(opens);
	const uint32_t uid = below(3);
	struct change change;
	struct spec spec;
	struct event event = {
		.kind = ANY(kinds), .now = now, .spec = &spec, .id = claim_id(1, number)};

	spec_choose(event.kind, &spec);
	event.who = (struct actor){.process = {7, 1, 1},
		.uid = uid,
		.privileged = uid == 0,
		.owner = *spec.owner ? spec.owner : "user"};
	event.name = event.kind == EVENT_FORGET ? ANY(names) : ANY(freezes);
	event.ttl_ms = 1 + below(400);
	event.outcome = below(3);
	event.line = ANY(lines);
	event.line_len = strlen(event.line);
	if (event.kind == EVENT_CHANGE)
		change_choose(&event, &change);
	if (event.kind == EVENT_ACQUIRE &&
		(engine_holds(engine, *open) || engine_waits(engine, *open)))
		event.kind = EVENT_CLOSE;
	if (event.kind == EVENT_ACQUIRE)
		*open = event.id;
	if (event.kind == EVENT_CLOSE)
		event.id = *open;
	if (event.kind != EVENT_CLOSE || !engine_waits(engine, event.id))
		step(engine, &event);
}

static void the_fifth_rules_write_the_same_bytes(void)
{
	struct engine *engine = engine_create();
	struct record record = record_new(RECORD_CHECKPOINT, 0);
	struct settings settings;

	CHECK(engine);
	engine_checkpoint(engine, &record);
	engine_checkpointed(engine, &record);
	settings_init(&settings);
	settings.rules = 5;
	settings.limits.total[LIMIT_JOBS] = 7;
	step(engine, &(struct event){.kind = EVENT_SETTINGS, .settings = &settings});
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
	CHECK(engine_counters(engine)->grants > 1000 && engine_counters(engine)->freezes > 100);
	CHECK_EQUAL(hash, RELEASE_HASH);
	engine_destroy(engine);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"the fifth rules write the same bytes", the_fifth_rules_write_the_same_bytes},
	};

	return CHECK_RUN(cases);
}

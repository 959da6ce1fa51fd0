/* Tests random locks on byte ranges against a model that stores the lock mode of each byte for each lock owner. In between,
 * the test replays the audit log, saves and loads the engine, withdraws requests, and makes log writes and allocations
 * fail. */
#include <stdlib.h>
#include <string.h>

#include "core/rules/file_lock.h"
#include "core/state/state.h"
#include "harness/check.h"
#include "harness/journal.h"
#include "harness/memory.h"

#define OWNERS 3
#define BYTES 24 /* the last one stands for all up to the end */
#define FILE_NUMBER 99
#define BATCHES 1500

enum byte { FREE, SHARED, EXCLUSIVE };

static struct model {
	enum byte bytes[OWNERS][BYTES];
} model, logged; /* `logged`: the model if this batch fails */

struct call {
	unsigned owner, first, last;
	enum byte type;
};

static struct engine *engine;
static struct journal journal;
static struct effects fx;
static uint64_t seed, number;
static uint32_t host;
static unsigned answers[ERR_OLD_HOST], withdrawn;

static unsigned any(unsigned count)
{
	return check_random(&seed) % count;
}

static struct call any_call(void)
{
	const unsigned first = any(4) ? any(BYTES) : 0, last = first + any(any(5) ? 2 : 2 * BYTES);

	return (struct call){any(OWNERS), first, last < BYTES ? last : BYTES - 1, any(3)};
}

static bool model_blocks(struct call call)
{
	for (unsigned owner = 0; owner < OWNERS; owner++)
		for (unsigned i = call.first; owner != call.owner && i <= call.last; i++)
			if (call.type != FREE && model.bytes[owner][i] + call.type > 2 &&
				model.bytes[owner][i] != FREE)
				return true;
	return false;
}

static void model_paint(struct model *of, struct call call)
{
	for (unsigned i = call.first; i <= call.last; i++)
		of->bytes[call.owner][i] = call.type;
}

static struct event event_of(struct call call, struct spec *spec)
{
	*spec = (struct spec){.names = "files/f",
		.slots = 1,
		.ttl_ms = TIME_NONE,
		.mode = call.type == SHARED ? MODE_SHARED : MODE_EXCLUSIVE};
	return (struct event){.kind = call.type == FREE ? EVENT_UNLOCK : EVENT_ACQUIRE,
		.who = {.process = {.pid = (int32_t)call.owner + 1, .host = host}, .owner = "u"},
		.id = claim_id(host, ++number),
		.spec = spec,
		.hold = HOLD_FCNTL,
		.locker = {FILE_NUMBER, call.owner + 1, call.owner + 1, call.first,
			call.last == BYTES - 1 ? 0 : INT64_MAX - call.last}};
}

/* Checks that F_GETLK reports a longest run of the model's bytes that is in the way, or nothing. */
static void check_query(struct call call)
{
	struct spec spec;
	const struct event event = event_of(call, &spec);
	const uint64_t id = file_blocker(engine, &event);

	CHECK_EQUAL(id != 0, model_blocks(call));
	if (!id)
		return;
	const struct range met = file_blocker_range(engine, &event);
	const enum byte *bytes = model.bytes[engine_process(engine, id).pid - 1];
	const enum byte type = met.mode == MODE_SHARED ? SHARED : EXCLUSIVE;
	const uint64_t last = met.tail ? range_last(met) : BYTES - 1;

	CHECK(met.start <= call.last && last >= call.first && type + call.type > 2);
	for (uint64_t i = met.start; i <= last; i++)
		CHECK_EQUAL(bytes[i], type);
	CHECK(met.start == 0 || bytes[met.start - 1] != type);
	CHECK(last == BYTES - 1 || bytes[last + 1] != type);
}

/* Checks each byte, and that each run counts against the limit. A hold that an undo has emptied counts once. */
static void check_state(void)
{
	uint32_t further = 0;

	for (unsigned owner = 0; owner < OWNERS; owner++) {
		const enum byte *bytes = model.bytes[owner];
		uint32_t runs = 0;

		for (unsigned i = 0; i < BYTES; i++) {
			check_query((struct call){owner, i, i, SHARED});
			check_query((struct call){owner, i, i, EXCLUSIVE});
			runs += bytes[i] != FREE && (i == 0 || bytes[i - 1] != bytes[i]);
		}
		further += runs - (runs > 0);
	}
	CHECK_EQUAL(engine->has[LIMIT_HOLDS], engine_totals(engine).holders + further);
}

static void flush(void)
{
	if (!journal_append(&journal, fx.records, fx.n_records)) {
		journal_undo(&journal, engine, fx.records, fx.n_records);
		model = logged;
	}
	journal_pay(&journal);
	logged = model;
	fx.n_records = fx.n_answers = 0;
}

/* Makes a call, for which memory may run out. Returns true if it succeeded. */
static bool calls(struct call call)
{
	struct spec spec;
	const struct event event = event_of(call, &spec);

	memory_fail(any(8) ? ENOUGH : 1 + any(3), false);
	memory.inside = true;
	engine_step(engine, &event, &fx);
	memory.inside = false;
	const enum err err = fx.answers[fx.n_answers - 1].err;

	answers[err]++;
	if (err != ERR_NO_MEMORY || !memory.failed)
		CHECK_EQUAL(err, model_blocks(call) ? ERR_WOULD_WAIT : OK);
	if (err == OK)
		model_paint(&model, call);
	if (err == OK && call.type == FREE)
		model_paint(&logged, call);
	return err == OK;
}

static void reloads(void)
{
	struct text text = {0};

	engine_save(engine, &text);
	engine_destroy(engine);
	CHECK((engine = engine_load(text.data, text.len)));
	text_finish(&text);
}

/* Withdraws a lock of a part with room for one record at a time. Each byte keeps the weaker of its two modes. */
static void withdraws(struct call call)
{
	const struct model before = model;
	struct event event = {.kind = EVENT_WITHDRAW, .id = claim_id(host, number + 1)};

	if (call.type == FREE || call.last - call.first == BYTES - 1 || !calls(call))
		return;
	flush();
	reloads();
	do {
		const size_t used = fx.n_records = EFFECTS_MAX - EFFECTS_STEP;

		engine_step(engine, &event, &fx);
		journal_append(&journal, fx.records + used, fx.n_records - used);
		withdrawn += event.kind == EVENT_TICK;
		event.kind = EVENT_TICK;
	} while (engine_deadline(engine) == 0);
	fx.n_records = 0;
	for (unsigned i = 0; i < BYTES; i++)
		if (before.bytes[call.owner][i] < model.bytes[call.owner][i])
			model.bytes[call.owner][i] = before.bytes[call.owner][i];
}

static void replays(void)
{
	engine_destroy(engine);
	engine = journal_replay(&journal, journal.checkpoint);
	journal_checkpoint(&journal, engine, 0);
}

static void batch(void)
{
	journal.failing = !host && any(4) == 0;
	for (unsigned n = 1 + any(8); n > 0; n--)
		calls(any_call());
	flush();
	if (host)
		withdraws(any_call());
	flush();
	if (any(16) == 0)
		replays();
	check_state();
}

static void live(uint32_t on)
{
	const long blocks = memory.blocks;
	struct settings settings;

	host = on;
	seed = on + 1;
	model = logged = (struct model){0};
	engine = engine_create();
	settings_init(&settings);
	engine_step(engine, &(struct event){.kind = EVENT_SETTINGS, .settings = &settings}, &fx);
	fx.n_records = 0;
	journal_init(&journal);
	journal_checkpoint(&journal, engine, 0);
	for (int i = 0; i < BATCHES; i++)
		batch();
	engine_destroy(engine);
	journal_finish(&journal);
	CHECK_EQUAL(memory.blocks, blocks);
}

static void on_a_single_host(void)
{
	live(0);
	CHECK(answers[OK] > 1000 && answers[ERR_WOULD_WAIT] > 1000 && answers[ERR_NO_MEMORY] > 100);
}

static void in_a_cluster(void)
{
	live(1);
	CHECK(withdrawn > 10);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"ranges agree with a model, with a log that fails", on_a_single_host},
		{"ranges agree with a model, with withdrawals", in_a_cluster},
	};

	return CHECK_RUN(cases);
}

/* See replicas.h. */
#include "replicas.h"

#include <stdlib.h>
#include <string.h>

#include "core/state/node.h"

#define REPLICAS 3
#define TICKS_MAX 100000

/* What a host has logged and answered. */
struct told {
	struct chain chain;
	uint64_t answers; /* a hash of all answers */
};

static struct replica {
	struct engine *engine;
	struct told told;
	struct effects fx;
} replicas[REPLICAS];

static struct told home; /* for the world's own engine */
static uint64_t seed;    /* for everything that differs between hosts */

/* Adds the records and answers of a step to `told`, and applies the logged changes to `engine`. NULL: the story applies
 * them. */
static void note(struct engine *engine, struct told *told, const struct effects *fx, size_t records,
	size_t answers)
{
	static struct text text;

	for (size_t i = records; i < fx->n_records; i++) {
		text.len = 0;
		chain_begin(&told->chain, &text);
		record_write(&fx->records[i], "box", &text);
		chain_seal(&told->chain, &text, 0);
		CHECK(!text.failed);
		if (engine)
			CHECK_EQUAL(engine_logged(engine, &fx->records[i], ""), OK);
	}
	for (size_t i = answers; i < fx->n_answers; i++) {
		told->answers ^= fx->answers[i].id * 64 + fx->answers[i].err;
		told->answers = check_random(&told->answers);
	}
}

/* Sends an event to one host, with all the ticks that must follow before the next event. */
static void replica_step(struct replica *replica, const struct event *event)
{
	const struct event tick = {.kind = EVENT_TICK, .now = event->now};
	const size_t most = EFFECTS_MAX - EFFECTS_STEP;
	const size_t spread = check_random(&seed) % 2 ? most : 2; /* often almost full */
	const size_t taken = most - check_random(&seed) % (spread + 1);
	const size_t used = event->kind == EVENT_ACK ? 0 : taken; /* see job_ack() */
	struct effects *fx = &replica->fx;
	struct event own = *event;

	if (replica != replicas)
		own.request = NULL; /* it belongs to another host */
	fx->n_records = fx->n_answers = used;
	fx->n_paths = 0;
	engine_step(replica->engine, &own, fx);
	note(replica->engine, &replica->told, fx, used, used);
	for (int n = 0; engine_deadline(replica->engine) == 0; n++) {
		CHECK(n < TICKS_MAX);
		fx->n_records = fx->n_answers = 0;
		engine_step(replica->engine, &tick, fx);
		note(replica->engine, &replica->told, fx, 0, 0);
	}
}

/* Spreads processes over the hosts: u0, u1 and u2 have the same number on three hosts, and so on. */
static struct process_id process_on(struct process_id process)
{
	const uint32_t host = (uint32_t)process.pid / 100 % 10 % HOSTS;

	if (process.pid == 0)
		return process;
	process.pid -= 100 * (int32_t)host;
	return (struct process_id){process.pid, host, (uint64_t)process.pid * 7};
}

/* Sends an event to the world's engine and to every host. Each host then finishes by itself what the event started. */
static void step_all(struct engine *engine, const struct event *event, struct effects *fx)
{
	const bool rest = event->kind == EVENT_TICK && engine_deadline(engine) == 0;
	const size_t records = fx->n_records, answers = fx->n_answers;
	struct process_id family[4];
	struct event own = *event;

	CHECK(event->relatives <= sizeof(family) / sizeof(family[0]));
	own.who.process = process_on(event->who.process);
	own.who.tid -= 1000 * (int32_t)own.who.process.host * (event->who.process.pid != 0);
	for (size_t i = 0; i < event->relatives; i++)
		family[i] = process_on(event->family[i]);
	own.family = family;
	engine_step(engine, &own, fx);
	note(NULL, &home, fx, records, answers);
	for (size_t i = 0; i < REPLICAS && !rest; i++)
		replica_step(&replicas[i], &own);
}

char *saved(const struct engine *engine)
{
	struct text text = {0};

	engine_save(engine, &text);
	text_add(&text, "", 1);
	CHECK(!text.failed);
	return text.data;
}

/* Without the files, the saved state is the same. */
static void check_rest(const struct engine *engine, const char *whole)
{
	const char *files = strstr(whole, ",\"files\":[");
	struct text rest = {0};

	engine_save_rest(engine, &rest);
	text_add(&rest, "", 1);
	if (files) {
		CHECK(strncmp(rest.data, whole, (size_t)(files - whole)) == 0);
		CHECK(!strstr(rest.data, "\"files\":[") &&
			strstr(files, rest.data + (files - whole)));
	} else {
		CHECK(strcmp(rest.data, whole) == 0);
	}
	text_finish(&rest);
}

/* Replaces the engine of a host by one made from another host's saved state. */
static void join(struct replica *replica, const struct engine *from, const struct told *told)
{
	char *text = saved(from);

	check_rest(from, text);
	engine_destroy(replica->engine);
	replica->engine = engine_load(text, strlen(text));
	if (!replica->engine)
		check_fail(__FILE__, __LINE__, "this is not read: %s", text);
	replica->told = *told;
	free(text);
}

static void check_told(const struct told *told)
{
	CHECK_EQUAL(told->chain.head.seq, home.chain.head.seq);
	CHECK_STRING(told->chain.head.h, home.chain.head.h);
	CHECK_EQUAL(told->answers, home.answers);
}

void check_state(const struct world *w)
{
	char *whole = saved(w->engine);

	for (size_t i = 0; i < REPLICAS; i++) {
		char *text = saved(replicas[i].engine);

		check_told(&replicas[i].told);
		CHECK_STRING(text, whole);
		CHECK(!engine_starved(replicas[i].engine));
		free(text);
	}
	free(whole);
}

struct world *cluster_create(void)
{
	struct world *w = world_create();

	home = (struct told){0};
	chain_init(&home.chain);
	for (size_t i = 0; i < REPLICAS; i++)
		join(&replicas[i], w->engine, &home);
	w->step = step_all;
	return w;
}

void cluster_destroy(struct world *w)
{
	check_state(w);
	w->step = engine_step;
	world_destroy(w);
	for (size_t i = 0; i < REPLICAS; i++) {
		engine_destroy(replicas[i].engine);
		replicas[i].engine = NULL;
	}
}

void cluster_seed(uint64_t value)
{
	seed = value;
}

/* The people of a story have no host's number, so a broken guard delays grants as on a single host. A cluster's engine has no such
 * delay, and so does not save it. Let it pass first. */
void cluster_rejoin(struct world *w, uint64_t dice)
{
	if (engine_has_dying(w->engine))
		advance(w, 1000);
	join(&replicas[dice % REPLICAS], w->engine, &home);
}

void check_logs(void)
{
	for (size_t i = 0; i < REPLICAS; i++)
		check_told(&replicas[i].told);
}

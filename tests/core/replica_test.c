/* Many hosts: the same events in the same order give the same log, answers and state, however the hosts differ. Requests
 * come from three hosts, which use the same process numbers.
 *
 *	replica_test FIRST LAST: runs random lives with these seeds, instead of the usual few. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "harness/any_change.h"
#include "harness/any_lock.h"
#include "harness/deed.h"
#include "harness/life.h"
#include "harness/lock_deed.h"

#define REPLICAS 3
#define STEPS 3000
#define LIVES 6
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
		if (engine && record_is_change(fx->records[i].kind))
			CHECK_EQUAL(engine_replay(engine, &fx->records[i]), OK);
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
	const size_t used = most - check_random(&seed) % (spread + 1);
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

static char *saved(const struct engine *engine)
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

/* Checks that every host has the same state. */
static void check_state(const struct world *w)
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

static struct world *cluster_create(void)
{
	struct world *w = world_create();

	home = (struct told){0};
	chain_init(&home.chain);
	for (size_t i = 0; i < REPLICAS; i++)
		join(&replicas[i], w->engine, &home);
	w->step = step_all;
	return w;
}

static void cluster_destroy(struct world *w)
{
	check_state(w);
	w->step = engine_step;
	world_destroy(w);
	for (size_t i = 0; i < REPLICAS; i++) {
		engine_destroy(replicas[i].engine);
		replicas[i].engine = NULL;
	}
}

/* A host restarts. One of its waiters still waits, or was interrupted and may come back. */
static void requeues(struct world *w, const char *who, bool waits)
{
	static uint64_t paused;
	char owner[OWNER_MAX + 1];
	struct spec spec;
	struct event event = {.kind = EVENT_REQUEUE,
		.who = actor_of(who, owner),
		.spec = spec_of("lock0+lock1", &spec),
		.since_ns = w->now.mono_ns - 1000000};

	if (waits) {
		event.id = request_add(w, &event, who, "lock0+lock1");
		w->requests[event.id - 1].acquire = true;
		strcpy(w->requests[event.id - 1].spec, "lock0+lock1");
	} else {
		event.id = claim_id(1, ++paused);
		event.until_ns = w->now.mono_ns + 50000000;
	}
	world_step(w, &event);
}

/* Random events that concern a whole host. */
static void fate(struct world *w, uint64_t dice)
{
	char who[] = {'u', (char)('0' + dice / 100 % 6), '\0'};
	struct event stop = {.kind = EVENT_STOP, .who.process.host = dice / 100 % HOSTS};
	struct event readmit = {.kind = EVENT_READMIT,
		.limit = LIMIT_VIEWS,
		.amount = 2,
		.who.uid = dice / 100 % 9};
	struct event keep = {
		.kind = EVENT_KEEP, .id = dice / 100 % (w->n_requests + 1), .name = "x"};

	switch (dice % 100) {
	case 0: world_step(w, &stop); break;
	case 1:
		w->settings.limits.user[dice / 100 % LIMITS] = 1 + dice / 1000 % 9;
		w->settings.deadlock_ms = dice / 1000 % 2 ? 20 : TIME_NONE;
		world_configure(w);
		break;
	case 2:
	case 3: reads(w, who); break;
	case 4:
	case 5: stops_reading(w, who); break;
	case 6: world_step(w, &readmit); break;
	case 7: world_step(w, &keep); break;
	case 8:
	case 9: requeues(w, who, dice % 2); break;
	case 10: join(&replicas[dice / 100 % REPLICAS], w->engine, &home); break;
	default:
		if (dice % 100 < 50)
			changes_any(w, who, dice);
		else
			locks_any(w, dice);
	}
}

static void live(uint64_t first)
{
	struct world *w = cluster_create();
	struct life life = {.seed = first};

	seed = ~first;
	w->settings.deadlock_ms = 20;
	world_configure(w);
	for (int i = 0; i < STEPS; i++) {
		struct act act = life_choose(&life, w);

		life_do(w, &act);
		fate(w, check_random(&life.seed));
		for (size_t r = 0; r < REPLICAS; r++)
			check_told(&replicas[r].told);
		if (i % 100 == 0)
			check_state(w);
	}
	cluster_destroy(w);
}

static void lives(void)
{
	for (uint64_t first = 1; first <= LIVES; first++)
		live(first);
}

/* A crowd needs more room than one step has. The next event comes only when every host has finished. */
static void a_crowd_comes_in(void)
{
	struct world *w = cluster_create();
	char who[8];

	opens(w, "root", "x");
	for (int i = 0; i < 700; i++) {
		snprintf(who, sizeof(who), "u%d", i);
		opens(w, who, i % 50 ? "x@shared,ttl=1s" : "x+y@shared,timeout=1s");
	}
	check_state(w);
	closes(w, "root", "x");
	opens(w, "root", "z");
	check_state(w);
	advance(w, 1000);
	CHECK_EQUAL(world_answers(w, OK), 702);
	cluster_destroy(w);
}

/* Waiters in a cooldown are passed over. Their renewals come at the same place in the log wherever a step ends. */
static void a_crowd_reenters(void)
{
	struct world *w = cluster_create();
	char who[8];

	opens(w, "root", "x@every=1h");
	for (int i = 0; i < 200; i++) {
		snprintf(who, sizeof(who), "u%d", i);
		takes(w, who, "x@shared,timeout=1m,every=1s,reenter", "1m");
		takes(w, who, "x@shared,timeout=1m", "1m");
	}
	closes(w, "root", "x");
	CHECK_EQUAL(world_answers(w, OK), 401);
	cluster_destroy(w);
}

/* Each downgrade frees an earlier waiter. The order of the grants does not depend on where a step ends. */
static void a_crowd_downgrades(void)
{
	struct world *w = cluster_create();
	const uint64_t file = creates(w, "run/x", NODE_FILE), count = 300;
	char who[8];
	const struct opened fd = {who, file, 1};

	for (uint64_t i = count + 1; i-- > 0;) {
		snprintf(who, sizeof(who), "u%d", (int)(count - i));
		locks(w, part(fd, i, i), HOLD_FCNTL, "exclusive");
	}
	for (uint64_t i = 0; i < count; i++) {
		snprintf(who, sizeof(who), "u%d", (int)(count - i));
		locks(w, part(fd, i, i + 1), HOLD_FCNTL, "shared");
	}
	CHECK_EQUAL(w->pending, count);
	check_state(w);
	strcpy(who, "u0");
	unlocks(w, fd, HOLD_FCNTL);
	CHECK_EQUAL(w->pending, 0);
	cluster_destroy(w);
}

/* A host that stops ends only the waits of its own processes. */
static void a_host_stops(void)
{
	struct world *w = cluster_create();
	struct event stop = {.kind = EVENT_STOP, .who.process.host = 1};

	opens(w, "u0", "x");
	opens(w, "u1", "x");
	opens(w, "u2", "x");
	world_step(w, &stop);
	CHECK_EQUAL(world_answers(w, ERR_STOPPING), 1);
	CHECK_EQUAL(w->requests[1].err, ERR_STOPPING);
	cluster_destroy(w);
}

/* Requests from a host that cannot write its log are refused. The other hosts do not notice. */
static void a_host_cannot_write_its_log(void)
{
	struct world *w = cluster_create();

	opens(w, "u0", "x");
	w->unlogged = true;
	opens(w, "u1", "y");
	renews(w, "u0", "x", "1s");
	w->unlogged = false;
	opens(w, "u2", "y");
	CHECK_EQUAL(world_answers(w, ERR_LOG), 2);
	cluster_destroy(w);
}

/* The same process number on another host is another process, of another user. */
static void a_process_is_of_its_host(void)
{
	struct world *w = cluster_create();

	opens(w, "u0", "x@ttl=9s");
	renews_name(w, "u1", "u2", "x", "20s");
	CHECK_EQUAL(w->requests[1].err, ERR_PERMISSION);
	renews_name(w, "u0", "u2", "x", "20s");
	CHECK_EQUAL(w->requests[2].err, OK);
	cluster_destroy(w);
}

/* Each host numbers its own open files, so the same number on two hosts stands for two owners. */
static void an_open_file_is_of_its_host(void)
{
	const struct opened here = {"u0", OTHER_FILE, 1}, there = {"u1", OTHER_FILE, 1};
	struct world *w = cluster_create();

	locks(w, here, HOLD_FLOCK, "exclusive");
	closes_last(w, there, 0);
	CHECK(got(w, locks(w, there, HOLD_FLOCK, "exclusive,try"), ERR_WOULD_WAIT));
	CHECK(got(w, locks(w, there, HOLD_FCNTL, "exclusive,try"), ERR_WOULD_WAIT));
	cluster_destroy(w);
}

int main(int argc, char **argv)
{
	static const struct check_case cases[] = {
		{"a process is of its host", a_process_is_of_its_host},
		{"an open file is of its host", an_open_file_is_of_its_host},
		{"a crowd comes in", a_crowd_comes_in},
		{"a crowd reenters", a_crowd_reenters},
		{"a crowd downgrades", a_crowd_downgrades},
		{"a host stops", a_host_stops},
		{"a host cannot write its log", a_host_cannot_write_its_log},
		{"hosts go the same way, and those that join", lives},
	};

	if (argc != 3)
		return CHECK_RUN(cases);
	for (uint64_t s = strtoull(argv[1], NULL, 10); s <= strtoull(argv[2], NULL, 10); s++)
		live(s);
	return 0;
}

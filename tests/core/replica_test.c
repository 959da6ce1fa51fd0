/* Tests that the engines of different hosts give the same audit log, answers and state when they get the same events in the
 * same order. The requests come from three hosts, which use the same pids.
 *
 *	replica_test FIRST LAST: runs the random event sequences of these seeds, instead of the usual few. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "harness/any_change.h"
#include "harness/any_lock.h"
#include "harness/deed.h"
#include "harness/life.h"
#include "harness/lock_deed.h"
#include "harness/replicas.h"

#define STEPS 3000
#define LIVES 10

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
	case 10: cluster_rejoin(w, dice / 100); break;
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
	struct life life = {.seed = first,
		.named = first % 2 == 0,
		.fair = first % 4 == 0,
		.fair_groups = true};

	cluster_seed(~first);
	w->settings.deadlock_ms = 20;
	world_configure(w);
	for (int i = 0; i < STEPS; i++) {
		struct act act = life_choose(&life, w);

		life_do(w, &act);
		fate(w, check_random(&life.seed));
		check_logs();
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
	const struct opened fd = {.who = who, .file = file, .handle = 1};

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

/* A thread has two kept places that are alike. A host that has joined since gives it the same one. */
static void a_thread_comes_back_to_one_of_two_places(void)
{
	struct world *w = cluster_create();

	opens(w, "root", "lock0");
	interrupted_id(w, opens(w, "u0", "lock0+lock1"));
	requeues(w, "u0", false);
	cluster_rejoin(w, 1);
	opens(w, "u0", "lock0+lock1");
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
	const struct opened here = {.who = "u0", .file = OTHER_FILE, .handle = 1},
			    there = {.who = "u1", .file = OTHER_FILE, .handle = 1};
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
		{"a thread comes back to one of two places",
			a_thread_comes_back_to_one_of_two_places},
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

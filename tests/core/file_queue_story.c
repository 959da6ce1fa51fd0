/* Tests waiting for a flock(2) or fcntl(2) lock: the order of waiters, interrupts and deadlocks. */
#include "harness/lock_deed.h"

static const struct opened alice = {.who = "alice", .file = NODE_FIRST, .handle = 1};
static const struct opened bob = {.who = "bob", .file = NODE_FIRST, .handle = 2};
static const struct opened carol = {.who = "carol", .file = NODE_FIRST, .handle = 3};
static const struct opened alice_again = {.who = "alice", .file = NODE_FIRST, .handle = 4};
static const struct opened alice_thread = {.who = "alice/2", .file = NODE_FIRST, .handle = 1};

/* Makes each caller the main thread of its process. Otherwise the two numbers differ, as for flock(1) and its shell. */
static void step_main_thread(struct engine *engine, const struct event *event, struct effects *fx)
{
	struct event own = *event;

	own.who.tid = own.who.process.pid;
	engine_step(engine, &own, fx);
}

/* Lets alice wait for bob by flock(2), and bob for alice by `kind`. Returns bob's request. */
static uint64_t cycle(struct world *w, enum hold_kind kind)
{
	const uint64_t file = creates(w, "run/\"y\"+\\\n", NODE_FILE);
	uint64_t id;

	locks(w, alice, HOLD_FLOCK, "exclusive");
	locks(w, (struct opened){.who = "bob", .file = file, .handle = 5}, kind, "exclusive");
	locks(w, (struct opened){.who = "alice", .file = file, .handle = 6}, HOLD_FLOCK,
		"exclusive");
	id = locks(w, bob, kind, "exclusive");
	advance(w, 5000);
	return id;
}

static void the_child_of_a_reader_passes_a_waiting_writer(void)
{
	struct world *w = world_with_file();
	const struct opened child = {
		.who = "dave", .file = NODE_FIRST, .handle = 5, .parent = "alice"};

	locks(w, alice, HOLD_FLOCK, "shared");
	locks(w, bob, HOLD_FLOCK, "exclusive");
	CHECK(pending(w, locks(w, carol, HOLD_FLOCK, "shared")));
	CHECK(got(w, locks(w, child, HOLD_FLOCK, "shared"), OK));
	world_destroy(w);
}

static void the_threads_of_one_owner_lock_together(void)
{
	struct world *w = world_with_file();
	uint64_t id;

	locks(w, bob, HOLD_FCNTL, "exclusive");
	locks(w, alice, HOLD_FCNTL, "exclusive");
	locks(w, carol, HOLD_FCNTL, "exclusive");
	id = locks(w, alice_thread, HOLD_FCNTL, "exclusive");
	CHECK(pending(w, id));
	unlocks(w, bob, HOLD_FCNTL);
	CHECK(got(w, id, OK));
	CHECK_EQUAL(engine_totals(w->engine).holders, 1);
	CHECK_EQUAL(engine_totals(w->engine).waiters, 1);
	world_destroy(w);
}

static void an_interrupted_thread_keeps_its_place(void)
{
	struct world *w = world_with_file();
	uint64_t id;

	locks(w, bob, HOLD_FLOCK, "exclusive");
	id = locks(w, alice, HOLD_FLOCK, "exclusive");
	locks(w, carol, HOLD_FLOCK, "exclusive");
	interrupted_id(w, id);
	advance(w, GRACE_MS - 1);
	CHECK(got(w, locks(w, alice, HOLD_FLOCK, "exclusive,try"), ERR_WOULD_WAIT));
	id = locks(w, alice_again, HOLD_FCNTL, "exclusive");
	unlocks(w, bob, HOLD_FLOCK);
	CHECK(got(w, id, OK));
	closes_last(w, alice, 0);
	CHECK(engine_holds(w->engine, id));
	unlocks(w, alice_again, HOLD_FCNTL);
	CHECK(!engine_holds(w->engine, id));
	world_destroy(w);
}

static void the_place_is_not_kept_for_another_mode(void)
{
	struct world *w = world_with_file();
	uint64_t id;

	locks(w, bob, HOLD_FLOCK, "exclusive");
	id = locks(w, alice, HOLD_FLOCK, "exclusive");
	locks(w, carol, HOLD_FLOCK, "exclusive");
	interrupted_id(w, id);
	id = locks(w, alice, HOLD_FLOCK, "shared");
	unlocks(w, bob, HOLD_FLOCK);
	CHECK(pending(w, id));
	world_destroy(w);
}

static void two_upgrades_are_a_deadlock_but_one_is_not(void)
{
	struct world *w = world_with_file();

	locks(w, alice, HOLD_FCNTL, "shared");
	locks(w, bob, HOLD_FCNTL, "shared");
	locks(w, alice, HOLD_FCNTL, "exclusive");
	advance(w, 5000);
	CHECK_EQUAL(w->pending, 1);
	locks(w, bob, HOLD_FCNTL, "exclusive");
	advance(w, 5000);
	CHECK_EQUAL(world_answers(w, ERR_DEADLOCK), 1);
	CHECK_EQUAL(engine_totals(w->engine).holders, 2);
	world_destroy(w);
}

static void flock_never_reports_a_deadlock(void)
{
	struct world *w = world_with_file();

	w->step = step_main_thread;
	cycle(w, HOLD_FLOCK);
	CHECK_EQUAL(w->pending, 2);
	world_destroy(w);
}

static void fcntl_reports_a_deadlock_with_flock(void)
{
	struct world *w = world_with_file();
	uint64_t id;

	w->step = step_main_thread;
	id = cycle(w, HOLD_FCNTL);
	CHECK(got(w, id, ERR_DEADLOCK));
	CHECK_EQUAL(w->pending, 1);
	world_destroy(w);
}

static void a_shell_may_run_while_its_flock_command_waits(void)
{
	struct world *w = world_with_file();

	cycle(w, HOLD_FCNTL);
	CHECK_EQUAL(w->pending, 2);
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"the child of a reader passes a waiting writer",
			the_child_of_a_reader_passes_a_waiting_writer},
		{"the threads of one owner lock together", the_threads_of_one_owner_lock_together},
		{"an interrupted thread keeps its place", an_interrupted_thread_keeps_its_place},
		{"the place is not kept for another mode", the_place_is_not_kept_for_another_mode},
		{"two upgrades are a deadlock but one is not",
			two_upgrades_are_a_deadlock_but_one_is_not},
		{"flock never reports a deadlock", flock_never_reports_a_deadlock},
		{"fcntl reports a deadlock with flock", fcntl_reports_a_deadlock_with_flock},
		{"a shell may run while its flock command waits",
			a_shell_may_run_while_its_flock_command_waits},
	};

	return CHECK_RUN(cases);
}

/* Tests flock(2) and fcntl(2) locks: whether a lock belongs to the open file or the process, how it converts between shared
 * and exclusive, and how it ends. */
#include "core/rules/deadlock.h"
#include "harness/deed.h"
#include "harness/lock_deed.h"

static const struct opened alice = {.who = "alice", .file = NODE_FIRST, .handle = 1};
static const struct opened bob = {.who = "bob", .file = NODE_FIRST, .handle = 2};
static const struct opened carol = {.who = "carol", .file = NODE_FIRST, .handle = 3};
static const struct opened alice_again = {.who = "alice", .file = NODE_FIRST, .handle = 4};
static const struct opened alice_thread = {.who = "alice/2", .file = NODE_FIRST, .handle = 1};

static void both_kinds_share_one_queue(void)
{
	struct world *w = world_with_file();

	locks(w, alice, HOLD_FLOCK, "exclusive");
	locks(w, bob, HOLD_FCNTL, "shared");
	locks(w, carol, HOLD_FLOCK, "shared");
	unlocks(w, alice, HOLD_FLOCK);
	closes_last(w, carol, 9);
	expect(w,
		"[     0] alice > flock exclusive\n"
		"[     0] run/x: granted to alice, token 1\n"
		"[     0] bob > fcntl shared\n"
		"[     0] carol > flock shared\n"
		"[     0] alice > flock unlock\n"
		"[     0] run/x: released by alice after 0\n"
		"[     0] run/x: granted to bob, token 2\n"
		"[     0] run/x: granted to carol, token 3\n"
		"[     0] alice < OK\n"
		"[     0] carol > close the last descriptor\n"
		"[     0] run/x: pruned, carol killed 9\n");
	world_destroy(w);
}

static void flock_belongs_to_the_open_file(void)
{
	struct world *w = world_with_file();
	const struct opened child = {.who = "dave", .file = alice.file, .handle = alice.handle};

	locks(w, alice, HOLD_FLOCK, "exclusive");
	CHECK(got(w, locks(w, child, HOLD_FLOCK, "exclusive,try"), OK));
	unlocks(w, alice_again, HOLD_FLOCK);
	unlocks(w, alice, HOLD_FCNTL);
	closes_one(w, alice);
	CHECK(got(w, locks(w, alice_again, HOLD_FLOCK, "shared,try"), ERR_WOULD_WAIT));
	unlocks(w, child, HOLD_FLOCK);
	CHECK(got(w, locks(w, bob, HOLD_FLOCK, "exclusive,try"), OK));
	world_destroy(w);
}

static void fcntl_belongs_to_the_process(void)
{
	struct world *w = world_with_file();
	const struct opened child = {.who = "dave", .file = alice.file, .handle = alice.handle};

	locks(w, alice, HOLD_FCNTL, "exclusive");
	CHECK(got(w, locks(w, alice_again, HOLD_FCNTL, "exclusive,try"), OK));
	closes_one(w, child);
	unlocks(w, alice, HOLD_FLOCK);
	CHECK(got(w, locks(w, child, HOLD_FCNTL, "shared,try"), ERR_WOULD_WAIT));
	closes_one(w, alice_again);
	CHECK(got(w, locks(w, bob, HOLD_FCNTL, "exclusive,try"), OK));
	world_destroy(w);
}

static void one_open_file_takes_both_kinds(void)
{
	struct world *w = world_with_file();

	locks(w, alice, HOLD_FLOCK, "exclusive");
	CHECK(got(w, locks(w, alice_again, HOLD_FCNTL, "exclusive,try"), ERR_WOULD_WAIT));
	locks(w, bob, HOLD_FLOCK, "exclusive");
	expect_from_here(w);
	locks(w, alice, HOLD_FCNTL, "exclusive");
	closes_last(w, alice, 0);
	expect(w,
		"[     0] alice > fcntl exclusive\n"
		"[     0] run/x: granted to alice, token 2\n"
		"[     0] alice > close the last descriptor\n"
		"[     0] run/x: released by alice after 0\n"
		"[     0] run/x: released by alice after 0\n"
		"[     0] run/x: granted to bob, token 3\n");
	world_destroy(w);
}

static void a_conversion_keeps_its_token(void)
{
	struct world *w = world_with_file();

	locks(w, alice, HOLD_FLOCK, "shared");
	expect_from_here(w);
	locks(w, alice, HOLD_FLOCK, "exclusive");
	locks(w, alice, HOLD_FLOCK, "exclusive");
	locks(w, bob, HOLD_FLOCK, "shared");
	locks(w, carol, HOLD_FLOCK, "exclusive");
	locks(w, alice, HOLD_FLOCK, "shared");
	expect(w,
		"[     0] alice > flock exclusive\n"
		"[     0] run/x: token 1 converted to exclusive\n"
		"[     0] alice > flock exclusive\n"
		"[     0] alice < OK\n"
		"[     0] bob > flock shared\n"
		"[     0] carol > flock exclusive\n"
		"[     0] alice > flock shared\n"
		"[     0] run/x: token 1 converted to shared\n"
		"[     0] run/x: granted to bob, token 2\n");
	world_destroy(w);
}

static void a_blocked_flock_upgrade_drops_the_lock(void)
{
	struct world *w = world_with_file();

	locks(w, alice, HOLD_FLOCK, "shared");
	locks(w, bob, HOLD_FLOCK, "shared");
	locks(w, carol, HOLD_FLOCK, "exclusive");
	expect_from_here(w);
	locks(w, alice, HOLD_FLOCK, "exclusive");
	unlocks(w, bob, HOLD_FLOCK);
	expect(w,
		"[     0] alice > flock exclusive\n"
		"[     0] run/x: released by alice after 0\n"
		"[     0] bob > flock unlock\n"
		"[     0] run/x: released by bob after 0\n"
		"[     0] run/x: granted to carol, token 3\n"
		"[     0] bob < OK\n");
	world_destroy(w);
}

static void a_blocked_fcntl_upgrade_keeps_it_and_goes_first(void)
{
	struct world *w = world_with_file();

	locks(w, alice, HOLD_FCNTL, "shared");
	locks(w, bob, HOLD_FCNTL, "shared");
	locks(w, carol, HOLD_FCNTL, "exclusive");
	expect_from_here(w);
	locks(w, alice, HOLD_FCNTL, "exclusive");
	world_survive(w);
	unlocks(w, bob, HOLD_FCNTL);
	expect(w,
		"[     0] alice > fcntl exclusive\n"
		"[     0] bob > fcntl unlock\n"
		"[     0] run/x: released by bob after 0\n"
		"[     0] run/x: token 1 converted to exclusive\n"
		"[     0] bob < OK\n");
	world_destroy(w);
}

static void an_upgrade_stays_with_the_open_file_of_its_hold(void)
{
	struct world *w = world_with_file();
	uint64_t id;

	locks(w, alice, HOLD_FCNTL, "shared");
	locks(w, alice_again, HOLD_FLOCK, "shared");
	id = locks(w, alice_again, HOLD_FCNTL, "exclusive,try");
	world_survive(w);
	CHECK(got(w, id, ERR_WOULD_WAIT));
	world_destroy(w);
}

static void a_downgrade_through_another_open_file_never_waits(void)
{
	struct world *w = world_with_file();

	locks(w, alice, HOLD_FLOCK, "exclusive");
	locks(w, alice, HOLD_FCNTL, "exclusive");
	CHECK_EQUAL(blocker(w, alice_again, MODE_SHARED), 0);
	CHECK(got(w, locks(w, alice_again, HOLD_FCNTL, "shared"), OK));
	world_destroy(w);
}

static void an_unlogged_conversion_is_undone(void)
{
	struct world *w = world_with_file();
	uint64_t id;

	locks(w, alice, HOLD_FCNTL, "exclusive");
	id = locks(w, bob, HOLD_FCNTL, "shared");
	log_fails(w);
	CHECK(got(w, locks(w, alice, HOLD_FCNTL, "shared"), ERR_LOG));
	CHECK(got(w, id, ERR_LOG));
	log_works(w);
	CHECK(got(w, locks(w, bob, HOLD_FCNTL, "shared,try"), ERR_WOULD_WAIT));
	world_destroy(w);
}

static void a_release_outlasts_an_unlogged_conversion(void)
{
	struct world *w = world_with_file();
	uint64_t id;

	locks(w, alice, HOLD_FCNTL, "shared");
	log_fails(w);
	world_begin(w);
	id = locks(w, alice, HOLD_FCNTL, "exclusive");
	closes_one(w, alice_thread);
	world_commit(w);
	CHECK(got(w, id, ERR_LOG));
	log_works(w);
	world_survive(w);
	CHECK(got(w, locks(w, bob, HOLD_FCNTL, "exclusive,try"), OK));
	world_destroy(w);
}

static void an_unlogged_grant_fails_for_both_threads(void)
{
	struct world *w = world_with_file();

	log_fails(w);
	world_begin(w);
	locks(w, alice, HOLD_FCNTL, "exclusive");
	locks(w, alice_thread, HOLD_FCNTL, "exclusive");
	world_commit(w);
	CHECK_EQUAL(world_answers(w, ERR_LOG), 2);
	CHECK_EQUAL(engine_totals(w->engine).holders, 0);
	world_destroy(w);
}

static void limits_do_not_stop_a_conversion(void)
{
	struct world *w = world_with_file();

	w->settings.limits.user[LIMIT_NAMES] = 1;
	w->settings.limits.user[LIMIT_HOLDS] = 1;
	world_configure(w);
	locks(w, alice, HOLD_FLOCK, "shared");
	CHECK(got(w, locks(w, alice_again, HOLD_FLOCK, "shared"), ERR_LIMIT));
	CHECK(got(w, locks(w, alice, HOLD_FLOCK, "exclusive"), OK));
	world_destroy(w);
}

static void the_host_can_ask_for_the_holders(void)
{
	struct world *w = world_with_file();
	char owner[OWNER_MAX + 1];
	const struct process_id process = actor_of("alice", owner).process;
	uint64_t ids[3];
	uint64_t id;

	CHECK_EQUAL(blocker(w, bob, MODE_EXCLUSIVE), 0);
	CHECK_EQUAL(file_holds_of(w->engine, alice.file, process, ids, 3), 0);
	id = locks(w, alice, HOLD_FCNTL, "shared");
	CHECK_EQUAL(blocker(w, bob, MODE_EXCLUSIVE), id);
	CHECK_EQUAL(blocker(w, bob, MODE_SHARED), 0);
	CHECK_EQUAL(blocker(w, alice_again, MODE_EXCLUSIVE), 0);
	locks(w, bob, HOLD_FLOCK, "shared");
	locks(w, alice, HOLD_FLOCK, "shared");
	CHECK_EQUAL(file_holds_of(w->engine, alice.file, process, ids, 1), 1);
	CHECK_EQUAL(file_holds_of(w->engine, alice.file, process, ids, 3), 2);
	CHECK(ids[0] == id && ids[1] == id + 2);
	CHECK(!file_contended(w->engine, alice.file));
	locks(w, carol, HOLD_FLOCK, "exclusive");
	CHECK(file_contended(w->engine, alice.file));
	CHECK_EQUAL(deadlock_owners(w->engine, id, ids[1]), OWNERS_UNKNOWN);
	CHECK_EQUAL(deadlock_owners(w->engine, ids[1], id), OWNERS_UNKNOWN);
	CHECK_EQUAL(deadlock_owners(w->engine, id, locks(w, alice_again, HOLD_FCNTL, "exclusive")),
		OWNERS_SAME);
	CHECK_EQUAL(deadlock_owners(w->engine, id, locks(w, bob, HOLD_FCNTL, "exclusive")),
		OWNERS_DIFFER);
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"both kinds share one queue", both_kinds_share_one_queue},
		{"flock belongs to the open file", flock_belongs_to_the_open_file},
		{"fcntl belongs to the process", fcntl_belongs_to_the_process},
		{"one open file takes both kinds", one_open_file_takes_both_kinds},
		{"a conversion keeps its token", a_conversion_keeps_its_token},
		{"a blocked flock upgrade drops the lock", a_blocked_flock_upgrade_drops_the_lock},
		{"a blocked fcntl upgrade keeps it and goes first",
			a_blocked_fcntl_upgrade_keeps_it_and_goes_first},
		{"an upgrade stays with the open file of its hold",
			an_upgrade_stays_with_the_open_file_of_its_hold},
		{"a downgrade through another open file never waits",
			a_downgrade_through_another_open_file_never_waits},
		{"an unlogged conversion is undone", an_unlogged_conversion_is_undone},
		{"a release outlasts an unlogged conversion",
			a_release_outlasts_an_unlogged_conversion},
		{"an unlogged grant fails for both threads",
			an_unlogged_grant_fails_for_both_threads},
		{"limits do not stop a conversion", limits_do_not_stop_a_conversion},
		{"the host can ask for the holders", the_host_can_ask_for_the_holders},
	};

	return CHECK_RUN(cases);
}

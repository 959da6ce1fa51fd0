/* Tests fencing. When a lock on a file is broken, writes through the open file that had the lock fail. They work again
 * once the former holder unlocks or gets the lock again. Closing the file also ends the fence. */
#include "harness/lock_deed.h"

static const struct opened alice = {.who = "alice", .file = NODE_FIRST, .handle = 1};
static const struct opened bob = {.who = "bob", .file = NODE_FIRST, .handle = 2};
static const struct opened carol = {.who = "carol", .file = NODE_FIRST, .handle = 3};
static const struct opened alice_again = {.who = "alice", .file = NODE_FIRST, .handle = 4};

static void a_break_fences_one_open_file_until_it_unlocks(void)
{
	struct world *w = world_with_file();

	CHECK(!fenced(w, alice));
	locks(w, alice, HOLD_FCNTL, "exclusive");
	locks(w, bob, HOLD_FLOCK, "exclusive");
	CHECK(!fenced(w, alice));
	expect_from_here(w);
	breaks(w, "root", "run/x", 1);
	closes_one(w, alice_again);
	CHECK(fenced(w, alice) && !fenced(w, alice_again) && !fenced(w, bob));
	unlocks(w, alice, HOLD_FCNTL);
	CHECK(!fenced(w, alice));
	expect(w,
		"[     0] root > break run/x token 1\n"
		"[     0] run/x: alice's token 1 broken by uid 0\n"
		"[     0] run/x: granted to bob, token 2\n"
		"[     0] alice > close a descriptor\n"
		"[     0] alice < OK\n"
		"[     0] alice > fcntl unlock\n"
		"[     0] run/x: token 1 unfenced\n"
		"[     0] alice < OK\n");
	world_destroy(w);
}

static void the_last_close_ends_fences_in_the_order_of_tokens(void)
{
	struct world *w = world_with_file();

	locks(w, alice, HOLD_FLOCK, "exclusive");
	locks(w, alice, HOLD_FCNTL, "exclusive");
	breaks(w, "root", "run/x", 2);
	breaks(w, "root", "run/x", 1);
	expect_from_here(w);
	closes_last(w, alice, 0);
	expect(w,
		"[     0] alice > close the last descriptor\n"
		"[     0] run/x: token 1 unfenced\n"
		"[     0] run/x: token 2 unfenced\n");
	world_destroy(w);
}

static void only_a_logged_grant_lifts_the_fence(void)
{
	struct world *w = world_with_file();
	uint64_t id;

	locks(w, alice, HOLD_FLOCK, "exclusive");
	breaks(w, "root", "run/x", 1);
	locks(w, bob, HOLD_FLOCK, "exclusive");
	id = locks(w, alice, HOLD_FLOCK, "exclusive");
	CHECK(fenced(w, alice));
	log_fails(w);
	unlocks(w, bob, HOLD_FLOCK);
	CHECK(got(w, id, ERR_LOG) && fenced(w, alice));
	log_works(w);
	CHECK(got(w, locks(w, alice, HOLD_FLOCK, "exclusive"), OK));
	CHECK(!fenced(w, alice));
	world_destroy(w);
}

static void closing_a_duplicate_brings_no_fence_back(void)
{
	struct world *w = world_with_file();

	locks(w, alice, HOLD_FCNTL, "shared");
	locks(w, bob, HOLD_FCNTL, "shared");
	breaks(w, "root", "run/x", 1);
	breaks(w, "root", "run/x", 2);
	locks(w, alice, HOLD_FCNTL, "exclusive");
	closes_one(w, alice);
	CHECK(!fenced(w, alice) && fenced(w, bob));
	world_survive(w);
	CHECK(!fenced(w, alice) && fenced(w, bob));
	world_destroy(w);
}

static void a_failed_upgrade_brings_no_fence_back(void)
{
	struct world *w = world_with_file();

	locks(w, alice, HOLD_FLOCK, "exclusive");
	breaks(w, "root", "run/x", 1);
	locks(w, alice, HOLD_FLOCK, "shared");
	locks(w, bob, HOLD_FLOCK, "shared");
	CHECK(got(w, locks(w, alice, HOLD_FLOCK, "exclusive,try"), ERR_WOULD_WAIT));
	CHECK(!fenced(w, alice));
	world_destroy(w);
}

static void a_second_break_fences_again(void)
{
	struct world *w = world_with_file();

	locks(w, alice, HOLD_FLOCK, "exclusive");
	breaks(w, "root", "run/x", 1);
	locks(w, alice, HOLD_FLOCK, "exclusive");
	breaks(w, "root", "run/x", 2);
	CHECK(fenced(w, alice));
	unlocks(w, alice, HOLD_FLOCK);
	CHECK(!fenced(w, alice));
	world_destroy(w);
}

static void a_fence_outlives_the_server_but_not_the_mount(void)
{
	struct world *w = world_with_file();
	uint64_t id;

	locks(w, alice, HOLD_FLOCK, "exclusive");
	breaks(w, "root", "run/x", 1);
	locks(w, bob, HOLD_FLOCK, "exclusive");
	world_checkpoint(w);
	world_survive(w);
	CHECK(fenced(w, alice) && !engine_recovering(w->engine));
	world_orphan(w);
	CHECK(!fenced(w, alice));
	id = locks(w, carol, HOLD_FLOCK, "exclusive");
	CHECK(pending(w, id));
	orphan_ends(w, engine_replayed(2));
	CHECK(got(w, id, OK));
	world_destroy(w);
}

static void more_fences_end_than_one_step_can_log(void)
{
	struct world *w = world_with_file();

	for (uint64_t token = 1; token <= 2 * EFFECTS_MAX; token++) {
		locks(w, alice, HOLD_FLOCK, "exclusive");
		breaks(w, "root", "run/x", token);
	}
	unlocks(w, alice, HOLD_FLOCK);
	CHECK(!fenced(w, alice));
	world_survive(w);
	CHECK(!fenced(w, alice));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a break fences one open file until it unlocks",
			a_break_fences_one_open_file_until_it_unlocks},
		{"the last close ends fences in the order of tokens",
			the_last_close_ends_fences_in_the_order_of_tokens},
		{"only a logged grant lifts the fence", only_a_logged_grant_lifts_the_fence},
		{"closing a duplicate brings no fence back",
			closing_a_duplicate_brings_no_fence_back},
		{"a failed upgrade brings no fence back", a_failed_upgrade_brings_no_fence_back},
		{"a second break fences again", a_second_break_fences_again},
		{"a fence outlives the server but not the mount",
			a_fence_outlives_the_server_but_not_the_mount},
		{"more fences end than one step can log", more_fences_end_than_one_step_can_log},
	};

	return CHECK_RUN(cases);
}

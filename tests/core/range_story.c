/* Tests locks on byte ranges: their audit lines, their queue, and how breaks, freezes and limits affect them. range_test.c
 * checks which bytes each lock covers. */
#include "harness/lock_deed.h"

#define EOF_ INT64_MAX

static const struct opened alice = {.who = "alice", .file = NODE_FIRST, .handle = 1};
static const struct opened bob = {.who = "bob", .file = NODE_FIRST, .handle = 2};
static const struct opened carol = {.who = "carol", .file = NODE_FIRST, .handle = 3};
static const struct opened alice_again = {.who = "alice", .file = NODE_FIRST, .handle = 4};

static uint64_t asks(
	struct world *w, struct opened fd, uint64_t first, uint64_t last, const char *how)
{
	return locks(w, part(fd, first, last), HOLD_FCNTL, how);
}

/* Unlocks bytes and returns the answer. */
static enum err frees(struct world *w, struct opened fd, uint64_t first, uint64_t last)
{
	unlocks(w, part(fd, first, last), HOLD_FCNTL);
	return w->requests[w->n_requests - 1].err;
}

static void ranges_split_merge_and_show(void)
{
	struct world *w = world_with_file();

	asks(w, alice, 10, 19, "exclusive");
	asks(w, alice, 20, EOF_, "shared");
	frees(w, alice, 12, 13);
	asks(w, bob, 0, 10, "shared");
	CHECK(log_has(w, ",\"start\":10,\"end\":19,") &&
		log_has(w, "\"mode\":\"shared\",\"start\":20,\"prev\"") &&
		log_has(w, "\"event\":\"unlock\"") && log_has(w, ",\"start\":12,\"end\":13,"));
	world_checkpoint(w);
	world_survive(w);
	CHECK(status_has(w,
		"\"ranges\":[{\"start\":10,\"end\":11,\"mode\":\"exclusive\"},"
		"{\"start\":14,\"end\":19,\"mode\":\"exclusive\"},"
		"{\"start\":20,\"end\":null,\"mode\":\"shared\"}]"));
	CHECK(status_has(w, "\"ranges\":[{\"start\":0,\"end\":10,\"mode\":\"shared\"}]"));
	asks(w, alice, 0, 19, "shared");
	frees(w, bob, 0, 10);
	CHECK(!status_has(w, "ranges") && !status_has(w, "exclusive") && !status_has(w, "bob"));
	world_destroy(w);
}

static void a_part_passes_waiters_and_the_whole_file_does_not(void)
{
	struct world *w = world_with_file();

	asks(w, alice, 0, 0, "shared");
	const uint64_t whole = locks(w, bob, HOLD_FLOCK, "exclusive");

	CHECK(got(w, locks(w, carol, HOLD_FCNTL, "shared,try"), ERR_WOULD_WAIT));
	CHECK(got(w, asks(w, carol, 1, 1, "exclusive,try"), OK));
	const uint64_t upgrade = locks(w, alice, HOLD_FCNTL, "shared");
	const uint64_t stuck = locks(w, carol, HOLD_FCNTL, "exclusive");

	asks(w, carol, 1, 1, "shared");
	CHECK(got(w, upgrade, OK) && pending(w, stuck) && pending(w, whole));
	closes_one(w, alice);
	closes_one(w, carol);
	CHECK(got(w, stuck, OK) && got(w, whole, OK));
	world_destroy(w);
}

static void a_downgrade_frees_an_earlier_waiter(void)
{
	struct world *w = world_with_file();

	asks(w, alice, 0, 0, "exclusive");
	asks(w, bob, 1, 1, "exclusive");
	locks(w, (struct opened){.who = "dave", .file = NODE_FIRST, .handle = 5}, HOLD_FLOCK,
		"exclusive");
	asks(w, carol, 0, 0, "shared");
	asks(w, alice, 0, 1, "shared");
	expect_from_here(w);
	frees(w, bob, 1, 1);
	expect(w,
		"[     0] bob > fcntl unlock 1-1\n"
		"[     0] run/x: released by bob after 0\n"
		"[     0] run/x: token 1 converted to shared 0-1\n"
		"[     0] run/x: granted to carol, token 3\n"
		"[     0] bob < OK\n");
	world_destroy(w);
}

static void an_interrupted_waiter_is_known_by_its_bytes(void)
{
	struct world *w = world_with_file();

	asks(w, alice, 0, 9, "exclusive");
	interrupted_id(w, asks(w, bob, 0, 0, "exclusive"));
	const uint64_t second = asks(w, carol, 0, 1, "exclusive");

	CHECK(got(w, asks(w, bob, 20, 20, "exclusive"), OK));
	const uint64_t first = asks(w, bob, 0, 0, "exclusive");

	frees(w, alice, 0, 5);
	CHECK(got(w, first, OK) && pending(w, second));
	world_destroy(w);
}

static void only_holds_in_the_way_make_a_deadlock(void)
{
	struct world *w = world_with_file();

	asks(w, alice, 0, 0, "exclusive");
	asks(w, bob, 1, 1, "exclusive");
	asks(w, carol, 2, 2, "exclusive");
	locks(w, (struct opened){.who = "dave", .file = NODE_FIRST, .handle = 5}, HOLD_FCNTL,
		"exclusive");
	asks(w, alice, 1, 1, "exclusive");
	asks(w, bob, 2, 2, "exclusive");
	advance(w, 5000);
	CHECK_EQUAL(world_answers(w, ERR_DEADLOCK), 0);
	asks(w, carol, 0, 0, "exclusive");
	advance(w, 5000);
	CHECK_EQUAL(world_answers(w, ERR_DEADLOCK), 1);
	world_destroy(w);
}

/* Carol's request fits, but waits behind Bob's. That waits for Alice, who waits for Carol's other file. */
static void a_deadlock_leads_through_the_queue_of_whole_files(void)
{
	struct world *w = world_with_file();
	const uint64_t other = creates(w, "run/y", NODE_FILE);

	asks(w, alice, 0, 0, "shared");
	asks(w, (struct opened){.who = "dave", .file = NODE_FIRST, .handle = 5}, 1, 1, "shared");
	locks(w, (struct opened){.who = "carol", .file = other, .handle = 6}, HOLD_FCNTL,
		"exclusive");
	asks(w, bob, 1, 1, "exclusive");
	locks(w, carol, HOLD_FCNTL, "shared");
	locks(w, (struct opened){.who = "alice", .file = other, .handle = 7}, HOLD_FCNTL,
		"exclusive");
	advance(w, 5000);
	CHECK_EQUAL(world_answers(w, ERR_DEADLOCK), 0);
	unlocks(w, (struct opened){.who = "dave", .file = NODE_FIRST, .handle = 5}, HOLD_FCNTL);
	CHECK_EQUAL(w->pending, 2); /* now Bob's byte is in Carol's way */
	asks(w, bob, 0, 0, "exclusive");
	advance(w, 60000);
	CHECK_EQUAL(world_answers(w, ERR_DEADLOCK), 1);
	world_destroy(w);
}

static void a_break_bars_ranges_until_all_are_unlocked(void)
{
	struct world *w = world_with_file();

	asks(w, alice, 0, 9, "shared");
	asks(w, alice_again, 20, 20, "exclusive");
	asks(w, bob, 0, 0, "shared");
	const uint64_t upgrade = asks(w, alice, 0, 9, "exclusive");

	breaks(w, "root", "run/x", 1);
	CHECK(got(w, upgrade, ERR_FENCED));
	frees(w, alice, 0, 9);
	world_checkpoint(w);
	world_survive(w);
	CHECK(fenced(w, alice) && fenced(w, alice_again) && !fenced(w, bob));
	CHECK(got(w, asks(w, alice, 30, 30, "shared"), ERR_FENCED));
	CHECK(got(w, locks(w, alice, HOLD_FCNTL, "shared"), ERR_FENCED));
	frees(w, alice, 20, 20);
	CHECK(!fenced(w, alice) && !fenced(w, alice_again));
	CHECK(got(w, locks(w, alice, HOLD_FCNTL, "shared"), OK));
	breaks(w, "root", "run/x", 3);
	CHECK(got(w, asks(w, alice, 30, 30, "shared"), ERR_FENCED));
	world_destroy(w);
}

static void a_freeze_stops_new_bytes(void)
{
	struct world *w = world_with_file();

	asks(w, alice, 0, 4, "shared");
	asks(w, alice, 5, 9, "exclusive");
	freezes(w, "root", "run/x", "1m");
	CHECK(got(w, asks(w, alice, 3, 9, "exclusive,try"), OK));
	CHECK(got(w, asks(w, alice, 9, 10, "exclusive,try"), ERR_WOULD_WAIT));
	const uint64_t id = asks(w, alice, 20, 20, "shared");

	CHECK(frees(w, alice, 1, 1) == OK && pending(w, id));
	unfreezes(w, "root", "run/x");
	CHECK(got(w, id, OK));
	world_destroy(w);
}

static void each_range_counts_as_a_hold(void)
{
	struct world *w = world_limited(LIMIT_HOLDS, 2, 9);

	creates(w, "run/x", NODE_FILE);
	asks(w, alice, 0, 9, "shared");
	CHECK_EQUAL(frees(w, alice, 5, 5), OK);
	CHECK_EQUAL(frees(w, alice, 2, 2), ERR_LIMIT);
	CHECK(blocker(w, part(bob, 2, 2), MODE_EXCLUSIVE) && log_has(w, "\"max_holds\""));
	CHECK(got(w, asks(w, alice, 0, 0, "exclusive"), ERR_LIMIT));
	CHECK(got(w, asks(w, alice_again, 0, 0, "shared"), ERR_LIMIT));
	CHECK(got(w, opens(w, "alice", "a"), ERR_LIMIT));
	CHECK(frees(w, alice, 0, 0) == OK && got(w, asks(w, alice, 5, 5, "shared"), OK));
	CHECK(got(w, opens(w, "alice", "a"), OK));
	world_destroy(w);
}

static void an_undo_can_leave_a_hold_without_bytes(void)
{
	struct world *w = world_with_file();

	asks(w, alice, 0, 0, "exclusive");
	log_fails(w);
	world_begin(w);
	const uint64_t first = asks(w, alice_again, 5, 5, "exclusive");

	frees(w, alice, 0, 0);
	const uint64_t again = asks(w, alice, 5, 5, "exclusive");

	world_commit(w);
	log_works(w);
	CHECK(got(w, first, ERR_LOG) && got(w, again, ERR_LOG));
	world_survive(w);
	world_checkpoint(w);
	world_survive(w);
	CHECK(status_has(w, "\"ranges\":[]") && !blocker(w, bob, MODE_EXCLUSIVE));
	frees(w, alice, 9, 9);
	CHECK(!status_has(w, "alice"));
	world_destroy(w);
}

static void the_log_is_owed_only_so_many_unlocks(void)
{
	struct world *w = world_with_file();
	uint64_t byte = 10;

	asks(w, alice, 0, 0, "exclusive");
	asks(w, alice, 10, EOF_, "exclusive");
	log_fails(w);
	while (frees(w, alice, byte, byte) == OK)
		CHECK(++byte < 5000);
	CHECK(byte > 4000 && world_answers(w, ERR_LOG) == 1 && frees(w, alice, 0, 0) == OK);
	log_works(w);
	world_survive(w);
	CHECK(!blocker(w, part(bob, 0, byte - 1), MODE_SHARED));
	CHECK(blocker(w, part(bob, byte, byte), MODE_SHARED));
	world_destroy(w);
}

static void the_first_rules_have_no_ranges(void)
{
	struct world *w = world_with_file();

	w->settings.rules = 1;
	world_configure(w);
	CHECK(got(w, asks(w, alice, 0, 0, "shared"), ERR_OLD_HOST));
	locks(w, alice, HOLD_FCNTL, "shared");
	world_begin(w);
	frees(w, alice, 1, 1);
	world_commit(w);
	CHECK(!status_has(w, "ranges"));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"ranges split, merge and show", ranges_split_merge_and_show},
		{"a part passes waiters, and the whole file does not",
			a_part_passes_waiters_and_the_whole_file_does_not},
		{"a downgrade frees an earlier waiter", a_downgrade_frees_an_earlier_waiter},
		{"an interrupted waiter is known by its bytes",
			an_interrupted_waiter_is_known_by_its_bytes},
		{"only holds in the way make a deadlock", only_holds_in_the_way_make_a_deadlock},
		{"a deadlock leads through the queue of whole files",
			a_deadlock_leads_through_the_queue_of_whole_files},
		{"a break bars ranges until all are unlocked",
			a_break_bars_ranges_until_all_are_unlocked},
		{"a freeze stops new bytes", a_freeze_stops_new_bytes},
		{"each range counts as a hold", each_range_counts_as_a_hold},
		{"an undo can leave a hold without bytes", an_undo_can_leave_a_hold_without_bytes},
		{"the log is owed only so many unlocks", the_log_is_owed_only_so_many_unlocks},
		{"the first rules have no ranges", the_first_rules_have_no_ranges},
	};

	return CHECK_RUN(cases);
}

/* Tests when a freeze keeps an overdue job from counting as in trouble, and how much extra time the job gets when the
 * freeze ends. */
#include "harness/declared_deed.h"
#include "harness/job_deed.h"

/* Returns a world in which alice's nightly job has just succeeded. */
static struct world *world_nightly(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=26h", SUCCESS);
	return w;
}

/* Lets time pass, and then has a freeze refuse the job. */
static void is_stopped(struct world *w, uint64_t ms)
{
	advance(w, ms);
	CHECK(got(w, opens(w, "alice", "job@overdue=26h"), ERR_FROZEN));
}

static void a_hang_is_not_excused(void)
{
	struct world *w = world_nightly();

	opens(w, "alice", "job@overdue=26h");
	freezes(w, "root", "*", "30h");
	is_stopped(w, DAY);
	advance(w, 3 * HOUR);
	CHECK(log_has(w, "\"running\":1") && in_trouble(w, "job"));
	advance(w, 3 * HOUR);
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void a_plain_lease_or_another_user_is_no_run(void)
{
	struct world *w = world_nightly();

	takes(w, "alice", "job@shared,overdue=26h", "3d");
	opens(w, "bob", "job@shared");
	takes(w, "alice", "job@shared,owner=a:grace-0123456789,overdue=26h", "3d");
	freezes(w, "root", "job", "3d");
	advance(w, 2 * DAY);
	CHECK(in_trouble(w, "job"));
	removes(w, "alice", "job@owner=a:grace-0123456789,exit=0");
	wall_jumps(w, 2 * DAY);
	CHECK(!in_trouble(w, "job") && shows(w, "job", "\"excused\":true"));
	world_destroy(w);
}

static void the_thaw_raises_no_alarm(void)
{
	struct world *w = world_nightly();

	freezes(w, "root", "j*", "58h");
	is_stopped(w, DAY);
	is_stopped(w, DAY);
	advance(w, 26 * HOUR);
	opens(w, "alice", "job@overdue=26h");
	CHECK(!in_trouble(w, "job") && shows(w, "job", "\"overdue\":false"));
	advance(w, 1);
	CHECK(in_trouble(w, "job"));
	opens(w, "alice", "job@try,overdue=9d");
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void a_run_that_passes_has_the_earned_time(void)
{
	struct world *w = world_create();

	runs(w, "root", "job@overdue=26h", SUCCESS);
	freezes(w, "root", "job@label=x", "9d");
	advance(w, DAY);
	CHECK(got(w, opens(w, "root", "job@overdue=26h"), ERR_FROZEN));
	advance(w, 26 * HOUR);
	CHECK(got(w, opens(w, "root", "job@ignore=x,overdue=26h"), OK));
	CHECK(!in_trouble(w, "job"));
	advance(w, 1);
	CHECK(in_trouble(w, "job"));
	opens(w, "root", "job@overdue=9d");
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void a_job_that_never_starts_gets_no_time(void)
{
	struct world *w = world_nightly();

	freezes(w, "root", "job", "30h");
	advance(w, 30 * HOUR);
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void a_nightly_freeze_hides_nothing(void)
{
	struct world *w = world_nightly();

	for (int night = 1; night <= 3; night++) {
		advance(w, 23 * HOUR);
		freezes(w, "root", "job", "12h");
		is_stopped(w, HOUR / 2);
		advance(w, HOUR / 2);
		unfreezes(w, "root", "job");
		CHECK_EQUAL(in_trouble(w, "job"), night > 1);
	}
	world_destroy(w);
}

static void a_renewed_freeze_is_one_freeze(void)
{
	struct world *w = world_nightly();

	freezes(w, "ops", "job", "25h");
	is_stopped(w, DAY);
	freezes(w, "ops", "job", "4h");
	advance(w, 3 * HOUR);
	CHECK(!in_trouble(w, "job"));
	freezes(w, "ops", "job", "4h");
	CHECK(!in_trouble(w, "job"));
	unfreezes(w, "root", "job");
	CHECK(!in_trouble(w, "job"));
	world_destroy(w);
}

static void a_late_thaw_gives_no_time(void)
{
	struct world *w = world_nightly();

	freezes(w, "root", "job", "25h");
	is_stopped(w, DAY);
	suspended(w, 3 * HOUR);
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void a_freeze_on_another_name_gives_no_time(void)
{
	struct world *w = world_nightly();

	freezes(w, "root", "other", "30h");
	freezes(w, "root", "job", "25h");
	is_stopped(w, DAY);
	advance(w, 6 * HOUR);
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void the_freeze_of_a_holder_counts_on_a_declared_name(void)
{
	struct world *w = world_nightly();
	const uint64_t id = opens(w, "bob", "job");

	freezes(w, "bob", "job", "30h");
	closes_id(w, id);
	is_stopped(w, DAY);
	advance(w, 3 * HOUR);
	CHECK(in_trouble(w, "job"));
	advance(w, 3 * HOUR);
	CHECK(in_trouble(w, "job"));
	declares(w, "j*", 0666);
	gives(w, "j*", "bob", 0666);
	advance(w, DAY);
	freezes(w, "bob", "job", "1h");
	CHECK(!in_trouble(w, "job"));
	world_destroy(w);
}

static void an_acknowledgement_can_run_out_in_a_freeze(void)
{
	struct world *w = world_nightly();

	advance(w, 2 * DAY);
	acks(w, "alice", "job");
	freezes(w, "root", "job", "30h");
	is_stopped(w, DAY);
	advance(w, 6 * HOUR);
	CHECK(!in_trouble(w, "job"));
	world_destroy(w);
}

/* The job's time runs out in two freezes, and the first is lifted. */
static struct world *world_half_thawed(const char *second)
{
	struct world *w = world_nightly();
	const uint64_t id = opens(w, "bob", "job");

	freezes(w, second, "job", "9d");
	closes_id(w, id);
	freezes(w, "root", "j*", "9d");
	is_stopped(w, 27 * HOUR);
	unfreezes(w, "root", "j*");
	return w;
}

static void each_of_two_freezes_gives_time(void)
{
	struct world *w = world_half_thawed("root");

	CHECK(shows(w, "job", "\"excused\":true,\"stopped_ts\""));
	is_stopped(w, DAY);
	unfreezes(w, "root", "job");
	advance(w, 25 * HOUR);
	freezes(w, "root", "job", "1h");
	is_stopped(w, 1);
	CHECK(shows(w, "job", "\"overdue\":false"));
	unfreezes(w, "root", "job");
	advance(w, HOUR - 1);
	CHECK(!in_trouble(w, "job"));
	advance(w, 1);
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void the_freeze_of_a_stranger_takes_no_time_away(void)
{
	struct world *w = world_half_thawed("bob");

	is_stopped(w, DAY);
	unfreezes(w, "root", "job");
	advance(w, 2 * HOUR);
	CHECK(!in_trouble(w, "job"));
	advance(w, 1);
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void a_success_in_the_future_earns_no_time(void)
{
	struct world *w = world_create();

	wall_jumps(w, 5 * DAY);
	runs(w, "alice", "job@overdue=26h", SUCCESS);
	wall_jumps(w, -5 * (int64_t)DAY);
	freezes(w, "root", "job", "2h");
	advance(w, HOUR);
	opens(w, "alice", "job@overdue=9d");
	advance(w, HOUR / 2);
	CHECK(got(w, opens(w, "alice", "job@overdue=9d"), ERR_FROZEN));
	unfreezes(w, "root", "job");
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

/* Alice and bob each have a job. A freeze begins after 25 h and refuses only `stopped`, and then the watch is declared. */
static struct world *world_declared_in_freeze(
	const char *stopped, const char *other, const char *others_spec)
{
	struct world *w = world_create();

	runs(w, stopped, "job@overdue=26h", SUCCESS);
	runs(w, other, others_spec, SUCCESS);
	advance(w, 25 * HOUR);
	freezes(w, "root", "job", "9d");
	advance(w, 3 * HOUR);
	CHECK(got(w, opens(w, stopped, "job@overdue=26h"), ERR_FROZEN));
	declares(w, "job@overdue=30h", 0666);
	return w;
}

/* Returns true if the thaw leaves trouble. `again`: the freeze first refuses a start of the declared watch. */
static bool thaws_in_trouble(struct world *w, bool again)
{
	if (again)
		is_stopped(w, HOUR);
	unfreezes(w, "root", "job");
	const bool trouble = in_trouble(w, "job");

	world_destroy(w);
	return trouble;
}

static void a_declaration_keeps_a_deadline_from_before_the_freeze(void)
{
	CHECK(thaws_in_trouble(world_declared_in_freeze("alice", "bob", "job@overdue=24h"), true));
	CHECK(thaws_in_trouble(world_declared_in_freeze("bob", "alice", "job@overdue=24h"), true));
}

static void a_declaration_gives_no_job_the_time_of_another(void)
{
	CHECK(thaws_in_trouble(world_declared_in_freeze("alice", "bob", "job@overdue=27h"), false));
	CHECK(thaws_in_trouble(world_declared_in_freeze("bob", "alice", "job@overdue=27h"), false));
	CHECK(!thaws_in_trouble(world_declared_in_freeze("bob", "alice", "job@overdue=27h"), true));
	CHECK(!thaws_in_trouble(world_declared_in_freeze("bob", "alice", "job@overdue=9d"), false));
}

static void a_declaration_keeps_a_success_in_the_future(void)
{
	static const char *const users[] = {"alice", "bob"};

	for (int ahead = 0; ahead < 2; ahead++) {
		struct world *w = world_create();

		runs(w, users[!ahead], "job@overdue=26h", SUCCESS);
		wall_jumps(w, 9 * DAY);
		runs(w, users[ahead], "job@overdue=26h", SUCCESS);
		wall_jumps(w, -7 * (int64_t)DAY);
		declares(w, "job@overdue=26h", 0666);
		freezes(w, "root", "job", "1h");
		CHECK(in_trouble(w, "job"));
		world_destroy(w);
	}
}

static void older_rules_do_not_keep_the_beginning(void)
{
	struct world *w = world_nightly();

	w->settings.rules = 5;
	world_configure(w);
	freezes(w, "root", "job", "1h");
	advance(w, 1);
	freezes(w, "root", "job", "2h");
	advance(w, 1);
	log_fails(w);
	CHECK(got(w, freezes(w, "root", "job", "3h"), ERR_LOG));
	log_works(w);
	CHECK(status_has(w, "\"ttl_ms\":7200000") && !status_has(w, "began_ts"));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a hang is not excused", a_hang_is_not_excused},
		{"a plain lease or another user is no run",
			a_plain_lease_or_another_user_is_no_run},
		{"the thaw raises no alarm", the_thaw_raises_no_alarm},
		{"a run that passes has the earned time", a_run_that_passes_has_the_earned_time},
		{"a job that never starts gets no time", a_job_that_never_starts_gets_no_time},
		{"a nightly freeze hides nothing", a_nightly_freeze_hides_nothing},
		{"a renewed freeze is one freeze", a_renewed_freeze_is_one_freeze},
		{"a late thaw gives no time", a_late_thaw_gives_no_time},
		{"a freeze on another name gives no time", a_freeze_on_another_name_gives_no_time},
		{"the freeze of a holder counts on a declared name",
			the_freeze_of_a_holder_counts_on_a_declared_name},
		{"an acknowledgement can run out in a freeze",
			an_acknowledgement_can_run_out_in_a_freeze},
		{"each of two freezes gives time", each_of_two_freezes_gives_time},
		{"the freeze of a stranger takes no time away",
			the_freeze_of_a_stranger_takes_no_time_away},
		{"a success in the future earns no time", a_success_in_the_future_earns_no_time},
		{"a declaration keeps a deadline from before the freeze",
			a_declaration_keeps_a_deadline_from_before_the_freeze},
		{"a declaration gives no job the time of another",
			a_declaration_gives_no_job_the_time_of_another},
		{"a declaration keeps a success in the future",
			a_declaration_keeps_a_success_in_the_future},
		{"older rules do not keep the beginning", older_rules_do_not_keep_the_beginning},
	};

	return CHECK_RUN(cases);
}

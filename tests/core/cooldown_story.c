/* Tests the option `every`, with which a grant begins a cooldown on its locks. */
#include "core/rules/cooldown.h"
#include "core/view/obstacle.h"
#include "harness/story.h"

/* Runs a short job. Returns true if it got the lock at once. */
static bool runs(struct world *w, const char *who, const char *spec)
{
	const uint64_t id = opens(w, who, spec);

	if (!got(w, id, OK))
		return false;
	closes_id(w, id);
	return true;
}

static void a_job_runs_once_in_a_period(void)
{
	struct world *w = world_create();

	opens(w, "alice", "job@every=4s");
	advance(w, 1000);
	closes(w, "alice", "job");
	opens(w, "bob", "job@every=1ms,try");
	opens(w, "carol", "job@every=2s");
	takes(w, "dave", "job@every=9s,timeout=1m", "1s");
	advance(w, 3500);
	closes(w, "carol", "job");
	advance(w, 1500);
	expect(w,
		"[     0] alice > acquire job@every=4s\n"
		"[     0] job: granted to alice, token 1\n"
		"[  1000] alice > close job\n"
		"[  1000] job: released by alice after 1000\n"
		"[  1000] bob > acquire job@every=1ms,try\n"
		"[  1000] job: denied to bob, held\n"
		"[  1000] bob < ERR_WOULD_WAIT\n"
		"[  1000] carol > acquire job@every=2s\n"
		"[  1000] dave > take job@every=9s,timeout=1m 1s\n"
		"[  4000] job: cooled down\n"
		"[  4000] job: granted to carol, token 2\n"
		"[  4500] carol > close job\n"
		"[  4500] job: released by carol after 500\n"
		"[  6000] job: cooled down\n"
		"[  6000] job: leased to dave, token 3\n");
	world_destroy(w);
}

static void a_denial_names_the_cooldown(void)
{
	struct world *w = world_create();

	opens(w, "alice", "held");
	runs(w, "alice", "job@every=1h");
	w->settings.rules = 2;
	world_configure(w);
	runs(w, "bob", "job@every=1h,try");
	w->settings.rules = 3;
	world_configure(w);
	runs(w, "bob", "held@every=1h,try");
	CHECK(!log_has(w, "\"cooldown\""));
	runs(w, "bob", "job@every=1h,try");
	CHECK(log_has(w, "\"reason\":\"held\",\"cooldown\":2,"));
	runs(w, "bob", "job@every=1h,try");
	opens(w, "carol", "free+job@every=1h,timeout=1s");
	advance(w, 1000);
	CHECK(log_has(w, "\"reason\":\"held\",\"cooldown\":2,\"count\":1,"));
	CHECK(log_has(w, "\"reason\":\"timeout\",\"cooldown\":2,"));
	world_destroy(w);
}

static void lost_time_is_credited(void)
{
	struct world *w = world_create();

	runs(w, "alice", "early@every=10s");
	runs(w, "alice", "late@every=10s");
	CHECK(!cooldowns_credit(w->engine, 1, 4000000000));
	CHECK(cooldowns_credit(w->engine, 2, 4000000000));
	advance(w, 5999);
	CHECK(!runs(w, "bob", "early@every=1s,try"));
	advance(w, 1);
	CHECK(runs(w, "bob", "early@every=1s,try") && !runs(w, "bob", "late@every=1s,try"));
	CHECK(cooldowns_credit(w->engine, 3, UINT64_MAX));
	advance(w, 1);
	CHECK(runs(w, "bob", "late@every=1s,try"));
	world_destroy(w);
}

static void status_and_log_show_it(void)
{
	struct world *w = world_create();
	struct obstacle found;

	runs(w, "alice", "job@every=4s");
	advance(w, 1000);
	CHECK(log_has(w, "\"every_ms\":4000,\"next_ns\":3004000000000"));
	CHECK(status_has(w, "{\"name\":\"job\",\"state\":\"free\""));
	CHECK(status_has(w,
		"\"cooldown\":{\"owner\":\"alice\",\"uid\":1001,\"pid\":1001,\"token\":1,"
		"\"since\":\"2026-01-28T20:15:12.123Z\",\"every_ms\":4000,"
		"\"expires_at\":\"2026-01-28T20:15:16.123Z\",\"remaining_ms\":3000,\"attempt\":"
		"1}"));
	opens(w, "bob", "job@every=1s,latest");
	CHECK(status_has(w, "\"every_ms\":1000,\"latest\":true}"));
	CHECK(!obstacle_cooldown(w->engine, "a+b", &found));
	CHECK(obstacle_cooldown(w->engine, "a+job", &found));
	CHECK(found.kind == OBSTACLE_COOLDOWN && found.token == 1 && found.pid == 1001);
	CHECK_EQUAL(found.until_wall_ms - found.since_wall_ms, 4000);
	CHECK_STRING(found.name, "job");
	world_destroy(w);
}

/* It keeps its place for when the cooldown is over. */
static void a_waiter_holds_nobody_back(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@every=4s");
	const uint64_t cooling = opens(w, "bob", "job@every=4s");

	CHECK(got(w, opens(w, "carol", "job@try"), OK));
	const uint64_t later = opens(w, "dave", "job");

	advance(w, 4000);
	closes(w, "carol", "job");
	CHECK(got(w, cooling, OK) && pending(w, later));
	world_destroy(w);
}

static void a_holder_hears_of_the_waiter_at_the_end(void)
{
	struct world *w = world_create();

	runs(w, "alice", "a@every=4s");
	const uint64_t hold = opens(w, "carol", "b");

	watches(w, "carol", "b");
	opens(w, "bob", "a+b@every=4s");
	CHECK(!engine_waited_for(w->engine, hold));
	expect_from_here(w);
	advance(w, 4000);
	CHECK(engine_waited_for(w->engine, hold));
	expect(w,
		"[  4000] a: cooled down\n"
		"[  4000] carol is told of b\n");
	world_destroy(w);
}

/* Alice waits only for y. The writer in front of her at x would wait for her hold, but is passed over. */
static void a_waiter_makes_no_deadlock(void)
{
	struct world *w = world_suspicious();

	opens(w, "alice", "x@shared,every=1h");
	opens(w, "bob", "x@every=1h");
	opens(w, "root", "y");
	const uint64_t group = opens(w, "alice", "x+y@shared");

	advance(w, 5000);
	closes(w, "root", "y");
	CHECK(got(w, group, OK));
	world_destroy(w);
}

static void a_group_cools_all_its_names(void)
{
	struct world *w = world_create();

	opens(w, "root", "b");
	opens(w, "alice", "a+b@every=4s");
	const uint64_t group = opens(w, "bob", "b+c@every=1s"), behind = opens(w, "carol", "c");

	CHECK(pending(w, behind));
	closes(w, "root", "b");
	CHECK(got(w, behind, OK));
	closes(w, "alice", "a+b");
	closes(w, "carol", "c");
	CHECK(!runs(w, "dave", "a@every=1s,try") && pending(w, group));
	advance(w, 4000);
	CHECK(got(w, group, OK));
	world_destroy(w);
}

static void its_user_or_an_admin_clears_it(void)
{
	struct world *w = world_create();

	runs(w, "alice", "a+b@every=1h");
	opens(w, "bob", "b@every=1h");
	CHECK(got(w, clears(w, "bob", "a", 1), ERR_PERMISSION));
	CHECK(got(w, clears(w, "alice", "a", 2), ERR_LOST));
	CHECK(got(w, clears(w, "alice", "a+c", 1), ERR_LOST));
	w->unlogged = true;
	CHECK(got(w, clears(w, "alice", "a", 1), ERR_LOG));
	w->unlogged = false;
	expect_from_here(w);
	clears(w, "alice", "a", 1);
	clears(w, "root", "b", 2);
	expect(w,
		"[     0] alice > clear a token 1\n"
		"[     0] a+b: cooldown cleared by uid 1001\n"
		"[     0] b: granted to bob, token 2\n"
		"[     0] root > clear b token 2\n"
		"[     0] b: cooldown cleared by uid 0\n");
	CHECK(engine_holds(w->engine, 2));
	breaks(w, "root", "b", 2);
	CHECK(runs(w, "carol", "b@every=1h,try"));
	world_destroy(w);
}

static void it_counts_as_a_lease_with_its_names(void)
{
	struct world *w = world_limited(LIMIT_LEASES, 2, 9);

	w->settings.limits.user[LIMIT_NAMES] = 4;
	world_configure(w);
	CHECK(runs(w, "alice", "a+b@every=1s"));
	CHECK_EQUAL(engine_totals(w->engine).leases, 0);
	CHECK(got(w, takes(w, "alice", "c@every=1s", "1s"), ERR_LIMIT));
	CHECK(got(w, opens(w, "alice", "c+d+e"), ERR_LIMIT));
	CHECK(runs(w, "alice", "c@every=1s"));
	CHECK(got(w, opens(w, "alice", "d@every=1s"), ERR_LIMIT));
	advance(w, 1000);
	CHECK(got(w, takes(w, "alice", "c+d@every=1s", "1s"), OK));
	world_destroy(w);
}

/* The log must not get the end of a cooldown that it never had. */
static void an_unlogged_grant_leaves_none(void)
{
	struct world *w = world_create();

	runs(w, "alice", "old@every=1s");
	log_fails(w);
	world_begin(w);
	opens(w, "alice", "a+b@every=1h");
	opens(w, "bob", "c@every=1h");
	clears(w, "bob", "c", 3);
	world_commit(w);
	advance(w, 1000);
	CHECK_EQUAL(engine_totals(w->engine).names, 0);
	log_works(w);
	CHECK(!log_has(w, "cooldown-break") && log_has(w, "cooldown-end"));
	CHECK(runs(w, "carol", "a@every=1h,try"));
	world_destroy(w);
}

static void it_outlives_the_daemon_and_the_machine(void)
{
	for (int way = 0; way < 4; way++) {
		struct world *w = world_create();
		const bool same_boot = way % 2;

		opens(w, "alice", "a+b@every=10s");
		advance(w, 1000);
		if (way / 2)
			world_checkpoint(w);
		wall_jumps(w, 5000);
		if (!same_boot)
			w->start.boot_ns = w->now.boot_ns = w->now.mono_ns = 1000000000;
		world_restart(w, same_boot, true);
		world_restart(w, true, true);
		CHECK(status_has(w, "\"token\":1,\"since\":\"2026-01-28T20:15:12.123Z\""));
		advance(w, same_boot ? 8999 : 3999);
		CHECK(!runs(w, "bob", "b@every=1s,try"));
		advance(w, 1);
		CHECK(runs(w, "bob", "b@every=1s,try"));
		world_destroy(w);
	}
}

static void it_runs_while_the_machine_sleeps(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@every=1h");
	suspended(w, 3600000);
	CHECK_EQUAL(engine_totals(w->engine).names, 0);
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a job runs once in a period", a_job_runs_once_in_a_period},
		{"status and the log show it", status_and_log_show_it},
		{"a denial names the cooldown", a_denial_names_the_cooldown},
		{"lost time is credited", lost_time_is_credited},
		{"a waiter holds nobody back", a_waiter_holds_nobody_back},
		{"a holder hears of the waiter", a_holder_hears_of_the_waiter_at_the_end},
		{"a waiter makes no deadlock", a_waiter_makes_no_deadlock},
		{"a group cools all its names", a_group_cools_all_its_names},
		{"its user or an admin clears it", its_user_or_an_admin_clears_it},
		{"it counts as a lease, with its names", it_counts_as_a_lease_with_its_names},
		{"an unlogged grant leaves none", an_unlogged_grant_leaves_none},
		{"it outlives the daemon and the machine", it_outlives_the_daemon_and_the_machine},
		{"it runs while the machine sleeps", it_runs_while_the_machine_sleeps},
	};

	return CHECK_RUN(cases);
}

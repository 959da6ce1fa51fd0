/* Tests visitors: requests with neither `overdue` nor `every` on a name that their user watches. */
#include "core/state/job.h"
#include "harness/declared_deed.h"
#include "harness/job_deed.h"

#define JOB "job@overdue=1h"
#define NO_RUN "\"no_run_of\":\"job\""

/* Returns a world in which alice's watched job has just run once. */
static struct world *world_after(uint32_t outcome)
{
	struct world *w = world_create();

	runs(w, "alice/g", JOB, outcome);
	return w;
}

static void a_success_ends_no_trouble(void)
{
	struct world *w = world_after(FAILURE);

	runs(w, "alice/g", "job", SUCCESS);
	takes(w, "alice", "job", "1h");
	removes(w, "alice", "job@exit=0");
	CHECK(log_has(w, "\"job\":1") && log_has(w, NO_RUN));
	CHECK(in_trouble(w, "job") && shows(w, "job", "\"runs\":\"f\""));
	runs(w, "alice/g", JOB, SUCCESS);
	CHECK(!in_trouble(w, "job"));
	advance(w, HOUR + 1);
	runs(w, "alice/g", "job", SUCCESS);
	CHECK(in_trouble(w, "job"));
	runs(w, "alice/g", "job@every=1m", SUCCESS);
	CHECK(!in_trouble(w, "job"));
	world_destroy(w);
}

static void no_end_raises_an_alert(void)
{
	struct world *w = world_after(SUCCESS);

	runs(w, "alice/g", "job", FAILURE);
	runs(w, "alice/g", "job", OUTCOME_NONE);
	dies_id(w, opens(w, "alice/g", "job"), 9);
	uint64_t id = opens(w, "alice/g", "job");

	concludes(w, id, FAILURE);
	breaks(w, "root", "job", w->requests[id - 1].token);
	closes_id(w, id);
	id = opens(w, "alice/g", "job@ttl=1s");
	advance(w, 1000);
	closes_id(w, id);
	takes(w, "alice", "job@owner=a:grace-0123456789", "1s");
	advance(w, 1000);
	CHECK_EQUAL(engine_alarms(w->engine) + engine_counters(w->engine)->failed, 0);
	CHECK(got(w, opens(w, "alice/g", "job"), OK));
	world_restart(w, false, true);
	CHECK(!in_trouble(w, "job") && shows(w, "job", "\"runs\":\"s\""));
	world_destroy(w);
}

static void a_group_is_a_run_of_its_other_names(void)
{
	struct world *w = world_after(SUCCESS);

	runs(w, "alice", "a@overdue=1h", SUCCESS);
	CHECK_EQUAL(declares(w, "told@overdue=1h", 0666), OK);
	runs(w, "alice", "a+b+job+told", FAILURE);
	CHECK(log_has(w, "\"no_run_of\":\"a+job\""));
	CHECK_EQUAL(engine_counters(w->engine)->failed, 1);
	CHECK(!in_trouble(w, "a") && !in_trouble(w, "job") && in_trouble(w, "told"));
	CHECK(shows(w, "b", "\"runs\":\"f\""));
	runs(w, "bob", "job", FAILURE);
	CHECK(shows(w, "job@uid=1002", "\"runs\":\"f\""));
	world_destroy(w);
}

static void a_visitor_is_not_the_running_job(void)
{
	struct world *w = world_after(SUCCESS);

	opens(w, "alice/g", "job");
	opens(w, "alice/2", "job@frozen=wait");
	CHECK(status_has(w, "\"renewals\":0," NO_RUN) && status_has(w, "\"waited_ms\":0," NO_RUN));
	freezes(w, "root", "job", "3h");
	advance(w, HOUR / 2);
	CHECK(got(w, opens(w, "alice", JOB), ERR_FROZEN));
	advance(w, HOUR * 3 / 4);
	CHECK(!log_has(w, "\"running\"") && shows(w, "job", "\"excused\":true"));
	unfreezes(w, "root", "job");
	CHECK(!in_trouble(w, "job"));
	world_stop(w);
	world_destroy(w);
}

/* Only the job's own refused start shows that it would have run but for the freeze. */
static void a_refusal_extends_no_deadline(void)
{
	for (int job_too = 0; job_too < 2; job_too++) {
		struct world *w = world_after(SUCCESS);

		freezes(w, "root", "job", "2h");
		advance(w, HOUR * 3 / 2);
		CHECK(got(w, opens(w, "alice", "job"), ERR_FROZEN));
		CHECK(got(w, takes(w, "alice", "job", "1h"), ERR_FROZEN));
		CHECK(got(w, opens(w, "alice", "job@slots=2"), ERR_FROZEN));
		if (job_too)
			CHECK(got(w, opens(w, "alice", JOB), ERR_FROZEN));
		advance(w, HOUR / 2);
		CHECK(in_trouble(w, "job") == !job_too);
		CHECK(shows(w, "job", "\"refused_ts\":null") == !job_too);
		world_destroy(w);
	}
}

static void the_watch_at_the_end_decides(void)
{
	struct world *w = world_create();
	uint64_t id = opens(w, "alice/g", "job@shared");

	runs(w, "alice", "job@shared,overdue=1h", FAILURE);
	CHECK(in_trouble(w, "job"));
	ends(w, id, SUCCESS);
	CHECK(in_trouble(w, "job"));
	id = opens(w, "alice/g", "job");
	forgets(w, "alice", "job");
	ends(w, id, SUCCESS);
	CHECK(shows(w, "job", "\"runs\":\"s\""));
	id = opens(w, "alice/g", JOB);
	forgets(w, "alice", "job");
	opens(w, "alice/2", JOB ",try");
	CHECK(!in_trouble(w, "job"));
	ends(w, id, FAILURE);
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void a_job_that_reenters_makes_the_lease_a_run(void)
{
	struct world *w = world_after(SUCCESS);

	takes(w, "alice", "job", "1h");
	log_fails(w);
	CHECK(got(w, takes(w, "alice", JOB ",reenter", "1h"), ERR_LOG));
	log_works(w);
	CHECK(status_has(w, NO_RUN));
	CHECK(got(w, takes(w, "alice", JOB ",reenter", "1h"), OK));
	CHECK(got(w, takes(w, "alice", "job@reenter", "1h"), OK));
	CHECK(!in_trouble(w, "job"));
	removes(w, "alice", "job@exit=3");
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

/* Version 6 does not note which requests had `overdue`, so its holds and waiters stay runs after the rise. */
static void version_6_has_no_visitors(void)
{
	struct world *w = world_create();

	w->settings.rules = 6;
	world_configure(w);
	runs(w, "alice", JOB, FAILURE);
	runs(w, "alice", "job", SUCCESS);
	const uint64_t holder = opens(w, "alice", JOB), waiter = opens(w, "alice/2", "job");

	takes(w, "alice", "lease@overdue=1h", "1h");
	CHECK(!status_has(w, "no_run_of") && !log_has(w, "\"job\":1"));
	CHECK(shows(w, "job", "\"runs\":\"fs\""));
	w->settings.rules = 7;
	world_configure(w);
	ends(w, holder, FAILURE);
	ends(w, waiter, FAILURE);
	CHECK(in_trouble(w, "job") && shows(w, "job", "\"runs\":\"fsff\""));
	removes(w, "alice", "lease@exit=3");
	CHECK(in_trouble(w, "lease") && !log_has(w, "no_run_of"));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a visitor's success ends no trouble", a_success_ends_no_trouble},
		{"no end of a visitor raises an alert", no_end_raises_an_alert},
		{"a group is a run of its other names", a_group_is_a_run_of_its_other_names},
		{"a visitor is not the running job", a_visitor_is_not_the_running_job},
		{"a visitor's refusal extends no deadline", a_refusal_extends_no_deadline},
		{"the watch at the end of a hold decides", the_watch_at_the_end_decides},
		{"a job that re-enters makes the lease a run",
			a_job_that_reenters_makes_the_lease_a_run},
		{"version 6 has no visitors", version_6_has_no_visitors},
	};

	return CHECK_RUN(cases);
}

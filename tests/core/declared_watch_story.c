/* Tests jobs that are watched because their file in declared/ has the option `overdue`. */
#include <string.h>

#include "core/view/jobs.h"
#include "harness/declared_deed.h"
#include "harness/job_deed.h"

#define DECLARED "\"declared\":true"

/* Returns true if the records of all jobs, or their metrics, contain this text. */
static bool has(const struct world *w, const char *wanted)
{
	const struct view view = world_view(w, w->engine);
	struct text text = {0};

	view_jobs(&view, NULL, &text);
	view_job_metrics(&view, &text);
	const bool found = memmem(text.data, text.len, wanted, strlen(wanted));

	text_finish(&text);
	return found;
}

static void it_finds_a_job_that_never_ran(void)
{
	struct world *w = world_create();

	declares(w, "job@overdue=1h", 0666);
	gives(w, "job@overdue=1h", "alice", 0666);
	advance(w, HOUR);
	CHECK(has(w, "\"uid\":1001," DECLARED ",\"trouble\":false,\"runs\":\"\""));
	advance(w, 1);
	CHECK(has(w, "lokt_job_trouble{name=\"job\",uid=\"1001\"} 1\n"));
	freezes(w, "alice", "job", "1m");
	CHECK(!has(w, TROUBLE));
	advance(w, 60000);
	CHECK(has(w, TROUBLE));
	ends(w, opens(w, "bob", "job"), SUCCESS);
	CHECK(!has(w, TROUBLE));
	world_destroy(w);
}

static void it_counts_the_runs_of_all_that_were_granted_since(void)
{
	struct world *w = world_create();
	const uint64_t earlier = opens(w, "alice", "job@shared");

	declares(w, "job@overdue=1h", 0666);
	ends(w, opens(w, "bob", "job+other@shared"), FAILURE);
	world_checkpoint(w);
	world_survive(w);
	ends(w, earlier, SUCCESS);
	ends(w, opens(w, "carol", "job"), OUTCOME_NONE);
	CHECK(has(w, DECLARED "," TROUBLE ",\"runs\":\"fu\""));
	CHECK(has(w, "\"uid\":1001,\"trouble\":false,\"runs\":\"s\""));
	world_destroy(w);
}

static void repeating_it_moves_no_clock(void)
{
	struct world *w = world_create();

	declares(w, "job@overdue=1h", 0666);
	ends(w, opens(w, "bob", "job"), SUCCESS);
	advance(w, HOUR + 1);
	declares(w, ".tmp", 0644);
	CHECK_EQUAL(redeclares(w, ".tmp", "job@overdue=1h"), OK);
	CHECK_EQUAL(redeclares(w, "job@overdue=1h", "job@slots=2,overdue=60m"), OK);
	CHECK(has(w, DECLARED "," TROUBLE ",\"runs\":\"s\""));
	world_restart(w, false, true);
	CHECK(has(w, DECLARED "," TROUBLE ",\"runs\":\"s\""));
	world_destroy(w);
}

/* As with a user's watch, only the first change since the last success counts. */
static void another_time_keeps_the_runs(void)
{
	struct world *w = world_create();

	declares(w, "job@overdue=9h", 0666);
	ends(w, opens(w, "bob", "job"), SUCCESS);
	advance(w, 5 * HOUR);
	redeclares(w, "job@overdue=9h", "job@overdue=2h");
	advance(w, HOUR + 1);
	CHECK(has(w, DECLARED ",\"trouble\":false,\"runs\":\"s\""));
	redeclares(w, "job@overdue=2h", "job@overdue=1h");
	CHECK(has(w, TROUBLE));
	world_destroy(w);
}

static void it_ends_with_its_term(void)
{
	struct world *w = world_create();

	declares(w, "a@overdue=1h", 0666);
	ends(w, opens(w, "bob", "a"), FAILURE);
	CHECK(got(w, forgets(w, "root", "a"), ERR_PERMISSION));
	CHECK(got(w, forgets(w, "bob", "a"), ERR_PERMISSION));
	redeclares(w, "a@overdue=1h", "b@overdue=1h");
	CHECK(has(w, "\"b\",\"uid\":0," DECLARED) && !has(w, TROUBLE));
	CHECK(got(w, forgets(w, "bob", "a"), OK));
	redeclares(w, "b@overdue=1h", "b");
	CHECK(!has(w, DECLARED));
	redeclares(w, "b", "b@overdue=1h");
	CHECK(has(w, DECLARED));
	undeclares(w, "b@overdue=1h");
	CHECK_EQUAL(engine_totals(w->engine).watches, 0);
	world_destroy(w);
}

static void it_replaces_the_watches_of_users(void)
{
	struct world *w = world_create();

	ends(w, opens(w, "alice", "job@overdue=1s"), FAILURE);
	opens(w, "bob", "job@overdue=1s");
	declares(w, "job@overdue=1h", 0666);
	CHECK(has(w, "\"uid\":1001,\"trouble\":false,\"runs\":\"f\"") && !has(w, "1002"));
	expect_from_here(w);
	opens(w, "carol", "job@try,overdue=1s");
	expect(w,
		"[     0] carol > acquire job@try,overdue=1s\n"
		"[     0] job: denied to carol, held\n"
		"[     0] carol < ERR_WOULD_WAIT\n");
	CHECK_EQUAL(engine_totals(w->engine).watches, 1);
	opens(w, "carol", "job+other@try,overdue=1s");
	CHECK(has(w, "\"other\",\"uid\":1003") && !has(w, "\"job\",\"uid\":1003"));
	world_destroy(w);
}

static void a_stranger_is_not_its_last_refusal(void)
{
	struct world *w = world_wary(world_create());

	declares(w, "job@overdue=1h", 0664);
	opens(w, "root", "job");
	opens(w, "maria", "job@try");
	CHECK(got(w, opens(w, "bob", "job"), ERR_DECLARED));
	CHECK(has(w, "\"refusal\":\"held\""));
	world_destroy(w);
}

static void a_stranger_sets_no_watch_after_a_crash(void)
{
	struct world *w = world_create();

	opens(w, "root", "job");
	opens(w, "bob", "job@overdue=1h");
	forgets(w, "root", "job");
	declares(w, "job", 0644);
	world_survive(world_wary(w));
	CHECK_EQUAL(engine_totals(w->engine).watches, 0);
	world_destroy(w);
}

static void no_limit_binds_it(void)
{
	struct world *w = world_limited(LIMIT_JOBS, 1, 1);

	ends(w, opens(w, "alice", "a@overdue=1h"), SUCCESS);
	declares(w, "b@overdue=1h", 0666);
	declares(w, "c@overdue=1h", 0666);
	CHECK_EQUAL(engine_totals(w->engine).watches, 3);
	ends(w, opens(w, "bob", "b"), FAILURE);
	CHECK(has(w, DECLARED "," TROUBLE));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"it finds a job that never ran", it_finds_a_job_that_never_ran},
		{"it counts the runs of all that were granted since",
			it_counts_the_runs_of_all_that_were_granted_since},
		{"repeating it moves no clock", repeating_it_moves_no_clock},
		{"another time keeps the runs", another_time_keeps_the_runs},
		{"it ends with its term", it_ends_with_its_term},
		{"it replaces the watches of users", it_replaces_the_watches_of_users},
		{"a stranger is not its last refusal", a_stranger_is_not_its_last_refusal},
		{"a stranger sets no watch after a crash", a_stranger_sets_no_watch_after_a_crash},
		{"no limit binds it", no_limit_binds_it},
	};

	return CHECK_RUN(cases);
}

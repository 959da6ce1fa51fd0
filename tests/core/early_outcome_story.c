/* Tests jobs that report their exit code before their hold ends, and runs of `lokt guard` that report no exit code. */
#include <string.h>

#include "core/state/job.h"
#include "harness/deed.h"
#include "harness/job_deed.h"

static void a_failure_counts_at_once_and_only_once(void)
{
	struct world *w = world_create();
	const uint64_t id = opens(w, "alice/g", "a+b@overdue=1h");

	advance(w, 7);
	expect_from_here(w);
	CHECK(got(w, concludes(w, id, FAILURE), OK));
	CHECK(got(w, concludes(w, id, SUCCESS), OK));
	expect(w,
		"[     7] alice/g > outcome exit 3\n"
		"[     7] a+b: outcome\n"
		"[     7] alice/g > outcome exit 0\n"
		"[     7] alice/g < OK\n");
	CHECK(log_has(w, "\"held_ms\":7,\"exit\":3") && log_has(w, "\"guard\":1"));
	CHECK_EQUAL(engine_alarms(w->engine), 2);
	CHECK(in_trouble(w, "a") && shows(w, "b", "\"event\":\"outcome\",\"exit\":3"));
	acks(w, "alice", "a");
	ends(w, id, SUCCESS);
	CHECK(!in_trouble(w, "a") && shows(w, "b", TROUBLE ",\"runs\":\"f\",\"failures\":1"));
	CHECK(got(w, concludes(w, id, FAILURE), ERR_LOST));
	world_destroy(w);
}

static void a_success_counts_when_the_hold_ends(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=1h", FAILURE);
	const uint64_t id = opens(w, "alice/g", "job@overdue=1h");

	concludes(w, id, SUCCESS);
	advance(w, HOUR);
	CHECK(in_trouble(w, "job"));
	ends(w, id, OUTCOME_NONE);
	advance(w, HOUR);
	CHECK(!in_trouble(w, "job") && shows(w, "job", "\"event\":\"release\",\"exit\":0"));
	world_destroy(w);
}

static void the_end_can_still_report_a_failure(void)
{
	struct world *w = world_create();
	const uint64_t id = opens(w, "alice/g", "job@overdue=1h");

	concludes(w, id, SUCCESS);
	ends(w, id, FAILURE);
	concludes(w, opens(w, "alice/g", "job@ttl=1s,overdue=1h"), SUCCESS);
	advance(w, 1000);
	CHECK(shows(w, "job", TROUBLE ",\"runs\":\"ff\""));
	world_destroy(w);
}

static void an_old_success_keeps_its_date(void)
{
	struct world *w = world_create();
	const uint64_t id = opens(w, "alice/g", "job@overdue=1h");

	advance(w, 1000);
	concludes(w, id, SUCCESS);
	advance(w, HOUR + 1);
	CHECK(in_trouble(w, "job"));
	ends(w, id, SUCCESS);
	CHECK(in_trouble(w, "job"));
	CHECK_EQUAL(job_find(w->engine, "job", 1001)->past.success_ms, w->start.wall_ms + 1000);
	world_destroy(w);
}

static void an_old_success_ends_nothing_that_came_later(void)
{
	struct world *w = world_create();
	const uint64_t id = opens(w, "alice/g", "job@shared,overdue=1h");
	const uint64_t other = opens(w, "alice/g", "job@shared,overdue=1h");

	concludes(w, id, SUCCESS);
	concludes(w, other, SUCCESS);
	advance(w, 2 * HOUR);
	runs(w, "alice", "job@shared,overdue=1h", SUCCESS);
	runs(w, "alice", "job@shared,overdue=1h", FAILURE);
	ends(w, id, SUCCESS);
	CHECK(in_trouble(w, "job") && shows(w, "job", "\"overdue\":false"));
	acks(w, "alice", "job");
	ends(w, other, SUCCESS);
	CHECK(!in_trouble(w, "job"));
	world_destroy(w);
}

static void an_outcome_is_owed_to_a_log_that_fails(void)
{
	struct world *w = world_create();
	const uint64_t id = opens(w, "alice/g", "job@overdue=1h");

	log_fails(w);
	CHECK(got(w, concludes(w, id, OUTCOME_SIGNAL + 9), OK));
	log_works(w);
	CHECK(in_trouble(w, "job") && shows(w, "job", "\"signal\":9"));
	world_destroy(w);
}

static void a_token_finds_a_lease_too(void)
{
	struct world *w = world_create();
	char owner[OWNER_MAX + 1];
	const struct actor alice = actor_of("alice", owner), bob = actor_of("bob", owner);
	const uint64_t lease = takes(w, "alice", "job", "1m");
	uint64_t id = 0;

	CHECK_EQUAL(engine_renewable(w->engine, "job", 1, &alice, &id), ERR_PERMISSION);
	CHECK_EQUAL(engine_reportable(w->engine, "job", 1, &bob, &id), ERR_PERMISSION);
	CHECK_EQUAL(engine_reportable(w->engine, "job", 2, &alice, &id), ERR_LOST);
	CHECK(engine_reportable(w->engine, "job", 1, &alice, &id) == OK && id == lease);
	world_destroy(w);
}

static void silence_of_a_guard_is_trouble(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=1h", OUTCOME_NONE);
	CHECK(!in_trouble(w, "job"));
	const uint64_t id = opens(w, "alice/g", "job@overdue=1h");

	CHECK(!in_trouble(w, "job"));
	ends(w, id, OUTCOME_NONE);
	runs(w, "alice", "job@overdue=1h", OUTCOME_NONE);
	CHECK(in_trouble(w, "job") && shows(w, "job", "\"uuu\",\"failures\":0,\"untold\":true"));
	runs(w, "alice/g", "job@overdue=1h", SUCCESS);
	CHECK(!in_trouble(w, "job"));
	opens(w, "alice/g", "job@overdue=1h");
	world_restart(w, true, true);
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void the_lease_of_a_run_is_known_by_its_label(void)
{
	struct world *w = world_create();

	takes(w, "alice", "job@overdue=1h", "1m");
	removes(w, "alice", "job");
	CHECK(!in_trouble(w, "job"));
	takes(w, "alice", "job@owner=a:grace-0123456789,overdue=1h", "1m");
	removes(w, "alice", "job@owner=a:grace-0123456789");
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void older_rules_know_neither(void)
{
	struct world *w = world_create();

	w->settings.rules = 5;
	world_configure(w);
	const uint64_t id = opens(w, "alice/g", "job@overdue=1h");

	CHECK(got(w, concludes(w, id, FAILURE), ERR_OLD_HOST));
	ends(w, id, OUTCOME_NONE);
	CHECK(!log_has(w, "guard") && !in_trouble(w, "job"));
	CHECK(got(w, acks(w, "alice", "job"), ERR_OLD_HOST));
	CHECK(got(w, forgets(w, "alice", "job@uid=1001"), ERR_OLD_HOST));
	world_destroy(w);
}

static void an_outcome_without_its_hold_is_corrupt(void)
{
	struct world *w = world_create();
	struct record line = record_new(RECORD_OUTCOME, 1);

	line.token = 1;
	line.exit = FAILURE;
	CHECK_EQUAL(engine_replay(w->engine, &line), ERR_CORRUPT);
	world_destroy(w);
}

static void only_its_own_words_are_an_early_outcome(void)
{
	static const struct {
		const char *text;
		uint32_t outcome;
	} rows[] = {{"outcome exit 3\n", FAILURE}, {" outcome signal 9", OUTCOME_SIGNAL + 9},
		{"exit 3", OUTCOME_NONE}, {"outcome", OUTCOME_NONE}, {"outcome exit", OUTCOME_NONE},
		{"outcome exit 256", OUTCOME_NONE}, {"outcomes exit 3", OUTCOME_NONE},
		{"", OUTCOME_NONE}};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		CHECK_EQUAL(
			outcome_parse_early(rows[i].text, strlen(rows[i].text)), rows[i].outcome);
	CHECK_EQUAL(outcome_parse_closed("closed exit 3\n", 14), FAILURE);
	CHECK_EQUAL(outcome_parse_closed("outcome exit 3", 14), OUTCOME_NONE);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a failure counts at once and only once", a_failure_counts_at_once_and_only_once},
		{"a success counts when the hold ends", a_success_counts_when_the_hold_ends},
		{"the end can still report a failure", the_end_can_still_report_a_failure},
		{"an old success keeps its date", an_old_success_keeps_its_date},
		{"an old success ends nothing that came later",
			an_old_success_ends_nothing_that_came_later},
		{"an outcome is owed to a log that fails", an_outcome_is_owed_to_a_log_that_fails},
		{"a token finds a lease too", a_token_finds_a_lease_too},
		{"silence of a guard is trouble", silence_of_a_guard_is_trouble},
		{"the lease of a run is known by its label",
			the_lease_of_a_run_is_known_by_its_label},
		{"older rules know neither", older_rules_know_neither},
		{"an outcome without its hold is corrupt", an_outcome_without_its_hold_is_corrupt},
		{"only its own words are an early outcome",
			only_its_own_words_are_an_early_outcome},
	};

	return CHECK_RUN(cases);
}

/* Tests the option `retry`, which lets a job run again during its cooldown if its last run has failed. */
#include "core/rules/cooldown.h"
#include "harness/story.h"

#define JOB "job@every=10s,retry=1s"
#define FAILURE (OUTCOME_EXIT + 3)

/* Runs a short job that reports this outcome. Returns true if it got the lock at once. */
static bool runs(struct world *w, const char *who, const char *spec, uint32_t outcome)
{
	const uint64_t id = opens(w, who, spec);

	if (!got(w, id, OK))
		return false;
	reports(w, id, outcome);
	closes_id(w, id);
	return true;
}

static void one_waiter_retries_and_the_end_stays(void)
{
	struct world *w = world_create();

	runs(w, "alice", JOB, FAILURE);
	const uint64_t bob = opens(w, "bob", JOB), carol = opens(w, "carol", JOB);

	CHECK(status_has(w, "\"retry_ms\":1000"));
	advance(w, 999);
	CHECK(pending(w, bob));
	advance(w, 3001);
	CHECK(got(w, bob, OK) && pending(w, carol));
	CHECK(status_has(w, "\"attempt\":2,\"after_ms\":1000,\"run_token\":2,\"running\":true"));
	reports(w, bob, OUTCOME_EXIT);
	closes_id(w, bob);
	advance(w, 5999);
	CHECK(pending(w, carol));
	advance(w, 1);
	CHECK(got(w, carol, OK));
	world_destroy(w);
}

static void a_retry_comes_due_in_sleep(void)
{
	struct world *w = world_create();

	runs(w, "alice", JOB, FAILURE);
	const uint64_t bob = opens(w, "bob", JOB ",timeout=200ms");

	suspended(w, 500);
	advance(w, 199);
	CHECK(pending(w, bob));
	suspended(w, 500);
	CHECK(got(w, bob, OK));
	const uint64_t carol = opens(w, "carol", JOB ",timeout=200ms");

	advance(w, 200);
	CHECK(got(w, carol, ERR_TIMEOUT));
	world_destroy(w);
}

/* The server reads its clock, stalls, and handles requests. Its tick then has the time from before them. */
static void a_late_tick_dates_no_grant_back(void)
{
	struct world *w = world_create();

	opens(w, "alice", JOB ",ttl=100ms");
	const uint64_t other = opens(w, "alice", "other@ttl=500ms");

	stall(w, 200);
	const struct event tick = {.kind = EVENT_TICK, .now = w->now};

	stall(w, 1800);
	world_begin(w);
	const uint64_t bob = opens(w, "bob", JOB ",ttl=1s");

	engine_step(w->engine, &tick, &w->fx);
	CHECK(engine_holds(w->engine, other)); /* its renewal may still be unread */
	world_commit(w);
	CHECK(got(w, bob, OK) && status_has(w, "\"after_ms\":2000"));
	CHECK_EQUAL(world_deadline_ms(w), 3000);
	world_destroy(w);
}

static void only_a_run_that_has_ended_is_repeated(void)
{
	struct world *w = world_create();

	opens(w, "alice", "job@every=10s,shared");
	advance(w, 2000);
	CHECK(!runs(w, "bob", JOB ",shared,try", FAILURE));
	w->now.wall_ms += 1000;
	world_restart(w, false, true);
	CHECK(!runs(w, "bob", "job@every=10s,try", FAILURE));
	CHECK(!runs(w, "bob", "job@every=10s,retry=3001ms,try", FAILURE));
	CHECK(runs(w, "bob", "job@every=10s,retry=3s,try", FAILURE));
	world_checkpoint(w);
	world_restart(w, true, true);
	advance(w, 999);
	CHECK(!runs(w, "bob", JOB ",try", FAILURE));
	advance(w, 1);
	CHECK(runs(w, "bob", JOB ",try", FAILURE));
	world_destroy(w);
}

static void a_retry_has_the_names_of_the_cooldown(void)
{
	struct world *w = world_create();

	runs(w, "alice", "a+b@every=10s", FAILURE);
	runs(w, "alice", "c@every=10s", FAILURE);
	advance(w, 1000);
	CHECK(!runs(w, "bob", "a@every=10s,retry=1s,try", FAILURE));
	CHECK(!runs(w, "bob", "a+c@every=10s,retry=1s,try", FAILURE));
	CHECK(runs(w, "bob", "a+b@every=10s,retry=1s,try", FAILURE));
	world_destroy(w);
}

static void an_older_cooldown_needs_a_known_failure(void)
{
	struct world *w = world_create();

	w->settings.rules = 3;
	world_configure(w);
	runs(w, "alice", "unknown@every=10s", OUTCOME_NONE);
	runs(w, "alice", "job@every=10s", FAILURE);
	CHECK(!log_has(w, "attempt"));
	w->settings.rules = RULES;
	world_configure(w);
	advance(w, 1000);
	CHECK(!runs(w, "bob", "unknown@every=10s,retry=1s,try", FAILURE));
	CHECK(runs(w, "bob", JOB ",try", OUTCOME_NONE));
	advance(w, 1000);
	CHECK(runs(w, "bob", JOB ",try", FAILURE));
	world_destroy(w);
}

static void an_unlogged_retry_leaves_no_trace(void)
{
	struct world *w = world_create();

	runs(w, "alice", JOB, FAILURE);
	advance(w, 1000);
	log_fails(w);
	CHECK(got(w, opens(w, "bob", JOB), ERR_LOG));
	log_works(w);
	CHECK(status_has(w, "\"remaining_ms\":9000,\"attempt\":1,\"exit\":3}"));
	log_fails(w);
	world_begin(w);
	opens(w, "bob", JOB);
	clears(w, "alice", "job", 1);
	world_commit(w);
	log_works(w);
	CHECK(runs(w, "bob", "job@every=10s,try", FAILURE));
	world_destroy(w);
}

static void a_withdrawn_retry_keeps_the_cooldown(void)
{
	struct world *w = world_create();

	runs(w, "alice", JOB, FAILURE);
	advance(w, 1000);
	const uint64_t id = opens(w, "alice", JOB);

	world_step(w, &(struct event){.kind = EVENT_WITHDRAW, .id = id});
	CHECK(!engine_holds(w->engine, id));
	CHECK(got(w, clears(w, "alice", "job", 2), ERR_LOST));
	CHECK(status_has(w, "\"remaining_ms\":9000,"));
	world_destroy(w);
}

static void an_outage_before_a_retry_does_not_age_it(void)
{
	struct world *w = world_create();

	runs(w, "alice", JOB, FAILURE);
	advance(w, 1000);
	runs(w, "alice", JOB, FAILURE);
	CHECK(cooldowns_credit(w->engine, 2, 2000000000));
	CHECK(!runs(w, "bob", JOB ",try", FAILURE));
	CHECK(cooldowns_credit(w->engine, 3, 1000000000));
	CHECK(runs(w, "bob", JOB ",try", FAILURE));
	advance(w, 6000);
	CHECK(runs(w, "bob", "job@every=1s,try", FAILURE));
	world_destroy(w);
}

static void retry_needs_every(void)
{
	struct spec spec;

	CHECK(lease_parse("a@retry=1s", 10, &spec) == ERR_INVALID);
	CHECK(lease_parse("a@every=1s,retry=0s", 19, &spec) == ERR_INVALID);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"one waiter retries, and the end stays", one_waiter_retries_and_the_end_stays},
		{"a retry comes due in sleep", a_retry_comes_due_in_sleep},
		{"a late tick dates no grant back", a_late_tick_dates_no_grant_back},
		{"only a run that has ended is repeated", only_a_run_that_has_ended_is_repeated},
		{"a retry has the names of the cooldown", a_retry_has_the_names_of_the_cooldown},
		{"an older cooldown needs a known failure",
			an_older_cooldown_needs_a_known_failure},
		{"an unlogged retry leaves no trace", an_unlogged_retry_leaves_no_trace},
		{"a withdrawn retry keeps the cooldown", a_withdrawn_retry_keeps_the_cooldown},
		{"an outage before a retry does not age it",
			an_outage_before_a_retry_does_not_age_it},
		{"retry needs every", retry_needs_every},
	};

	return CHECK_RUN(cases);
}

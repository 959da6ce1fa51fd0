/* Tests holds that are left from an earlier mount and that no process has open any more. Such a hold stays for a moment, in
 * case its job still reports an exit code. No request may fail because of that delay. */
#include "core/base/outcome.h"
#include "harness/story.h"

static void vacates(struct world *w, uint64_t token)
{
	world_step(w, &(struct event){.kind = EVENT_VACATE, .id = engine_replayed(token)});
}

static void ends(struct world *w, uint64_t token, uint32_t outcome)
{
	world_step(w,
		&(struct event){.kind = EVENT_CLOSE,
			.id = engine_replayed(token),
			.reason = REASON_UNKNOWN,
			.outcome = outcome});
}

static void tries_and_timeouts_wait_for_its_end(void)
{
	struct world *w = world_create();

	opens(w, "alice", "a+b+c@ttl=100ms");
	world_orphan(w);
	vacates(w, 1);
	vacates(w, 99);
	CHECK(status_has(w, "\"orphan\":true,\"kept_by\":null"));
	const uint64_t try = opens(w, "bob", "a@try"), second = opens(w, "carol", "a@try");
	const uint64_t brief = opens(w, "dave", "b@timeout=50ms");
	const uint64_t patient = opens(w, "erin", "b@timeout=2s");
	const uint64_t lease = takes(w, "frank", "c", "1h");

	advance(w, 1000);
	CHECK(pending(w, try) && pending(w, second) && pending(w, brief) && pending(w, lease));
	CHECK(!log_has(w, "stale-break"));
	ends(w, 1, OUTCOME_NONE);
	CHECK(got(w, try, OK) && got(w, brief, OK) && got(w, lease, OK));
	CHECK(got(w, second, ERR_WOULD_WAIT) && pending(w, patient));
	advance(w, 1000);
	CHECK(got(w, patient, ERR_TIMEOUT));
	world_destroy(w);
}

static void a_request_that_its_end_cannot_help_does_not_wait(void)
{
	struct world *w = world_create();

	opens(w, "alice", "a");
	opens(w, "alice", "pool@slots=3");
	opens(w, "bob", "pool@slots=3");
	opens(w, "bob", "b");
	opens(w, "alice", "daily@every=1h");
	world_orphan(w);
	vacates(w, 1);
	vacates(w, 2);
	vacates(w, 5);
	CHECK(got(w, opens(w, "carol", "a+b@try"), ERR_WOULD_WAIT));
	CHECK(got(w, opens(w, "carol", "a+b@shared,try"), ERR_WOULD_WAIT));
	CHECK(got(w, opens(w, "carol", "daily@every=1h,try"), ERR_WOULD_WAIT));
	CHECK(got(w, opens(w, "carol", "pool@slots=3,take=3,try"), ERR_WOULD_WAIT));
	CHECK(got(w, opens(w, "carol", "pool@slots=3,try"), OK));
	const uint64_t last = opens(w, "dave", "pool@slots=3,try");

	CHECK(pending(w, last));
	ends(w, 2, OUTCOME_NONE);
	CHECK(got(w, last, OK));
	world_destroy(w);
}

static void a_try_behind_a_group_waits_with_it(void)
{
	struct world *w = world_create();

	opens(w, "alice", "a");
	world_orphan(w);
	vacates(w, 1);
	const uint64_t group = opens(w, "bob", "a+b@shared,try");
	const uint64_t reader = opens(w, "carol", "b@shared,try");

	advance(w, 500);
	ends(w, 1, OUTCOME_NONE);
	CHECK(got(w, group, OK) && got(w, reader, OK));
	world_destroy(w);
}

static void a_try_behind_a_chain_of_groups_waits_with_it(void)
{
	struct world *w = world_create();

	opens(w, "alice", "a");
	world_orphan(w);
	vacates(w, 1);
	const uint64_t first = opens(w, "bob", "a+b");
	const uint64_t second = opens(w, "carol", "b+c@try");
	const uint64_t third = opens(w, "dave", "c+d@shared");
	const uint64_t last = opens(w, "erin", "d@shared,try");

	advance(w, 500);
	CHECK(pending(w, second) && pending(w, last));
	ends(w, 1, OUTCOME_NONE);
	CHECK(got(w, first, OK) && got(w, second, ERR_WOULD_WAIT));
	CHECK(got(w, third, OK) && got(w, last, OK));
	world_destroy(w);
}

static void a_try_that_waited_in_vain_holds_nobody_back(void)
{
	struct world *w = world_create();

	opens(w, "alice", "a");
	world_orphan(w);
	vacates(w, 1);
	const uint64_t first = opens(w, "bob", "a");
	const uint64_t group = opens(w, "carol", "a+b@try");

	advance(w, 505);
	ends(w, 1, OUTCOME_NONE);
	CHECK(got(w, opens(w, "erin", "b@try"), OK));
	CHECK(got(w, first, OK) && got(w, group, ERR_WOULD_WAIT));
	world_destroy(w);
}

static void a_timeout_that_is_nearly_due_keeps_its_time(void)
{
	struct world *w = world_create();

	opens(w, "alice", "a");
	world_orphan(w);
	vacates(w, 1);
	opens(w, "dave", "other");
	const uint64_t try = opens(w, "bob", "a@try");
	const uint64_t bystander = opens(w, "carol", "other@timeout=510ms");

	advance(w, 505);
	ends(w, 1, OUTCOME_NONE);
	CHECK(got(w, try, OK) && pending(w, bystander));
	advance(w, 5);
	CHECK(got(w, bystander, ERR_TIMEOUT));
	world_destroy(w);
}

static void a_retry_goes_by_the_outcome(void)
{
	struct world *w = world_create();

	opens(w, "alice", "good@every=1h,retry=1s");
	opens(w, "alice", "bad@every=1h,retry=1s");
	advance(w, 5000);
	world_orphan(w);
	vacates(w, 1);
	vacates(w, 2);
	const uint64_t good = opens(w, "bob", "good@every=1h,retry=1s,try");
	const uint64_t bad = opens(w, "bob", "bad@every=1h,retry=1s,try");

	advance(w, 250);
	ends(w, 1, OUTCOME_EXIT);
	ends(w, 2, OUTCOME_EXIT + 3);
	advance(w, 10);
	CHECK(got(w, good, ERR_WOULD_WAIT) && got(w, bad, OK));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"tries and timeouts wait for its end", tries_and_timeouts_wait_for_its_end},
		{"a request that its end cannot help does not wait",
			a_request_that_its_end_cannot_help_does_not_wait},
		{"a try behind a group waits with it", a_try_behind_a_group_waits_with_it},
		{"a try behind a chain of groups waits with it",
			a_try_behind_a_chain_of_groups_waits_with_it},
		{"a try that waited in vain holds nobody back",
			a_try_that_waited_in_vain_holds_nobody_back},
		{"a timeout that is nearly due keeps its time",
			a_timeout_that_is_nearly_due_keeps_its_time},
		{"a retry goes by the outcome", a_retry_goes_by_the_outcome},
	};

	return CHECK_RUN(cases);
}

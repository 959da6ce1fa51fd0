/* Tests how a user acknowledges that a job is in trouble, and how the job record of a single user is deleted. */
#include <stdio.h>

#include "harness/declared_deed.h"
#include "harness/job_deed.h"

static void it_lasts_until_the_next_failure(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=1h", FAILURE);
	expect_from_here(w);
	CHECK(got(w, acks(w, "alice", "job"), OK));
	CHECK(got(w, acks(w, "alice", "job"), OK));
	expect(w,
		"[     0] alice > ack job\n"
		"[     0] job: uid 1001 acknowledged by alice\n"
		"[     0] alice > ack job\n"
		"[     0] alice < OK\n");
	CHECK(!in_trouble(w, "job") && shows(w, "job", "\"acked\":{\"uid\":1001,\"ts\":"));
	CHECK(shows(w, "job", "\"runs\":\"f\",\"failures\":1,\"last_success_ts\":null"));
	runs(w, "alice/g", "job@overdue=1h", OUTCOME_NONE);
	CHECK(in_trouble(w, "job") && shows(w, "job", "\"acked\":null"));
	world_destroy(w);
}

static void it_lasts_for_the_time_of_the_watch(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=1h", SUCCESS);
	advance(w, 2 * HOUR);
	acks(w, "alice", "job");
	advance(w, HOUR);
	CHECK(!in_trouble(w, "job") && shows(w, "job", "\"overdue\":true"));
	advance(w, 1);
	CHECK(in_trouble(w, "job"));
	runs(w, "alice", "job@overdue=9h", OUTCOME_NONE);
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void a_job_without_trouble_is_left_alone(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=1h", SUCCESS);
	advance(w, 2 * HOUR);
	runs(w, "bob", "job@overdue=1h", FAILURE);
	freezes(w, "root", "job", "1m");
	CHECK(got(w, acks(w, "root", "job"), OK));
	advance(w, 60000);
	CHECK(in_trouble(w, "job@uid=1001") && !in_trouble(w, "job@uid=1002"));
	world_destroy(w);
}

static void a_user_has_only_its_own_job(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=1h", FAILURE);
	runs(w, "bob", "job@overdue=1h", FAILURE);
	runs(w, "root", "job@overdue=1h", FAILURE);
	CHECK(got(w, acks(w, "carol", "job"), ERR_PERMISSION));
	CHECK(got(w, acks(w, "bob", "job@uid=1001"), ERR_PERMISSION));
	CHECK(got(w, forgets(w, "bob", "job@uid=1001"), ERR_PERMISSION));
	CHECK(got(w, acks(w, "root", "job@uid=1003"), ERR_ABSENT));
	CHECK(got(w, forgets(w, "root", "job@uid=1003"), ERR_ABSENT));
	CHECK(got(w, acks(w, "bob", "job"), OK));
	CHECK(got(w, acks(w, "ops", "job@uid=0"), OK));
	CHECK(in_trouble(w, "job@uid=1001"));
	CHECK(got(w, forgets(w, "ops", "job@uid=1001"), OK));
	CHECK(!in_trouble(w, "job") && shows(w, "job", "\"uid\":1002"));
	CHECK(got(w, forgets(w, "ops", "job@uid=0"), OK));
	CHECK(!shows(w, "job@uid=0", "name") && shows(w, "job@uid=1002", "name"));
	world_destroy(w);
}

static void a_declared_watch_is_for_its_owner_and_members(void)
{
	struct world *w = world_wary(world_create());

	declares(w, "job@overdue=1h", 0666);
	gives(w, "job@overdue=1h", "alice", 0666);
	runs(w, "bob", "job", FAILURE);
	CHECK(got(w, acks(w, "bob", "job"), ERR_PERMISSION));
	CHECK(got(w, acks(w, "maria", "job"), OK));
	CHECK(!in_trouble(w, "job"));
	runs(w, "bob", "job", FAILURE);
	CHECK(got(w, acks(w, "alice", "job@uid=1001"), OK));
	CHECK(!in_trouble(w, "job"));
	world_destroy(w);
}

static void it_needs_the_log(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=1h", FAILURE);
	w->unlogged = true;
	CHECK(got(w, acks(w, "alice", "job"), ERR_LOG));
	w->unlogged = false;
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void very_many_jobs_take_two(void)
{
	struct world *w = world_create();

	for (int i = 0; i < EFFECTS_MAX; i++) {
		char who[16];

		snprintf(who, sizeof(who), "u%d", i);
		runs(w, who, "job@overdue=1h", FAILURE);
	}
	CHECK(got(w, acks(w, "root", "job"), ERR_WOULD_WAIT) && in_trouble(w, "job"));
	CHECK(got(w, acks(w, "root", "job"), OK) && !in_trouble(w, "job"));
	world_destroy(w);
}

static void a_wrong_key_names_no_job(void)
{
	struct world *w = world_create();
	static const char *const wrong[] = {"job@uid=", "job@uid=-1", "job@uid=1001x",
		"job@uid=4294967295", "job@uid=4294968297", "@uid=1001", "job@user=1001"};
	struct record line = record_new(RECORD_ACK, 1);

	runs(w, "alice", "job@overdue=1h", FAILURE);
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
		CHECK(got(w, acks(w, "root", wrong[i]), ERR_ABSENT) && !shows(w, wrong[i], "name"));
	snprintf(line.names, sizeof(line.names), "job");
	CHECK(engine_replay(w->engine, &line) == OK && shows(w, "job", TROUBLE));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"it lasts until the next failure", it_lasts_until_the_next_failure},
		{"it lasts for the time of the watch", it_lasts_for_the_time_of_the_watch},
		{"a job without trouble is left alone", a_job_without_trouble_is_left_alone},
		{"a user has only its own job", a_user_has_only_its_own_job},
		{"a declared watch is for its owner and members",
			a_declared_watch_is_for_its_owner_and_members},
		{"it needs the log", it_needs_the_log},
		{"very many jobs take two", very_many_jobs_take_two},
		{"a wrong key names no job", a_wrong_key_names_no_job},
	};

	return CHECK_RUN(cases);
}

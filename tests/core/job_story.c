/* Tests the job records: what counts as a run, when a watched job is in trouble, and which records are kept. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/view/jobs.h"
#include "harness/deed.h"
#include "harness/job_deed.h"

static bool text_has(struct text *text, const char *wanted)
{
	const bool has = text->len > 0 && memmem(text->data, text->len, wanted, strlen(wanted));

	text_finish(text);
	return has;
}

static bool measures(const struct world *w, const char *wanted)
{
	const struct view view = world_view(w, w->engine);
	struct text text = {0};

	view_metrics(&view, &text);
	return text_has(&text, wanted);
}

/* Checks the names in jobs/, each followed by a blank. */
static void check_names(const struct world *w, const char *wanted)
{
	const struct view view = world_view(w, w->engine);
	struct text text = {0};

	view_job_names(&view, &text);
	for (size_t i = 0; i < text.len; i++)
		if (!text.data[i])
			text.data[i] = ' ';
	text_add(&text, "", 1);
	CHECK_STRING(text.data, wanted);
	text_finish(&text);
}

static void an_outcome_begins_a_record(void)
{
	struct world *w = world_create();
	const struct view view = world_view(w, w->engine);
	uint32_t uid = 0;

	runs(w, "alice", "job", OUTCOME_NONE);
	CHECK(!view_job_owner(&view, "job", &uid));
	const uint64_t id = opens(w, "alice", "job@owner=ci");

	advance(w, 40);
	reports(w, id, FAILURE);
	closes_id(w, id);
	CHECK(shows(w, NULL,
		"[{\"name\":\"job\",\"uid\":1001,\"trouble\":false,\"runs\":\"f\",\"failures\":1,"
		"\"last_success_ts\":null,\"last\":{\"result\":\"failed\","
		"\"ended_ts\":\"2026-01-28T20:15:12.163Z\",\"held_ms\":40,\"event\":\"release\","
		"\"exit\":3,\"token\":2,\"owner\":\"ci\",\"host\":\"box\"},\"watch\":null}]"));
	CHECK(view_job_owner(&view, "job", &uid) && uid == 1001);
	runs(w, "alice", "job", OUTCOME_NONE);
	runs(w, "bob", "job", OUTCOME_NONE);
	CHECK(shows(w, "job", "\"runs\":\"fu\",\"failures\":1") && shows(w, "job", "\"untold\""));
	CHECK(!shows(w, "job", "1002"));
	for (int i = 0; i < 15; i++)
		runs(w, "alice", "job+other", SUCCESS);
	CHECK(shows(w, "job", "\"runs\":\"usssssssssssssss\",\"failures\":0"));
	CHECK(shows(w, "other", "\"runs\":\"sssssssssssssss\""));
	world_destroy(w);
}

static void a_lost_hold_has_failed(void)
{
	struct world *w = world_create();

	opens(w, "alice", "expired@ttl=10ms");
	const uint64_t broken = opens(w, "alice", "broken");

	breaks(w, "root", "broken", w->requests[broken - 1].token);
	opens(w, "alice", "killed");
	dies(w, "alice", "killed", 9);
	opens(w, "alice", "exited");
	dies(w, "alice", "exited", 0);
	takes(w, "alice", "lease", "10ms");
	takes(w, "alice", "grace@owner=alice:grace-0123456789", "10ms");
	opens(w, "alice", "rebooted");
	advance(w, 10);
	world_restart(w, false, true);
	check_names(w, "broken expired grace killed rebooted ");
	CHECK(!shows(w, NULL, "\"failures\":0"));
	CHECK(shows(w, "rebooted", "\"event\":\"auto-prune\",\"reason\":\"reboot\""));
	world_destroy(w);
}

static void a_grant_that_is_given_back_is_no_run(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job", SUCCESS);
	struct event withdrawal = {.kind = EVENT_WITHDRAW, .id = opens(w, "alice", "job")};

	world_step(w, &withdrawal);
	CHECK(log_has(w, "\"returned\":1"));
	withdrawal.reason = REASON_GONE;
	withdrawal.id = opens(w, "alice", "job@every=1h");
	world_step(w, &withdrawal);
	world_restart(w, true, true);
	CHECK(shows(w, "job", "\"runs\":\"s\""));
	withdrawal.id = opens(w, "alice", "job"); /* its host has answered without a confirmation */
	world_step(w, &withdrawal);
	CHECK(shows(w, "job", "\"runs\":\"sf\""));
	world_destroy(w);
}

static void a_watch_finds_a_job_that_has_stopped(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=26h", SUCCESS);
	expect_from_here(w);
	advance(w, 24 * HOUR);
	runs(w, "alice", "job@overdue=26h", SUCCESS);
	CHECK(!memmem(w->story.data + w->told, w->story.len - w->told, "watched", 7));
	advance(w, 26 * HOUR);
	CHECK(!shows(w, "job", TROUBLE));
	CHECK(measures(w, "lokt_job_trouble{name=\"job\",uid=\"1001\"} 0\n"));
	CHECK(measures(w, "timestamp_seconds{name=\"job\",uid=\"1001\"} 1769717712.123\n"));
	advance(w, 1);
	CHECK(shows(w, "job", TROUBLE));
	CHECK(measures(w, "lokt_job_trouble{name=\"job\",uid=\"1001\"} 1\n"));
	runs(w, "alice", "job@overdue=26h", OUTCOME_NONE);
	CHECK(shows(w, "job", TROUBLE));
	runs(w, "alice", "job@overdue=26h", SUCCESS);
	CHECK(!shows(w, "job", TROUBLE) && shows(w, "job", "\"overdue_ms\":93600000"));
	world_destroy(w);
}

static void a_failure_is_trouble_until_a_success(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=1h", FAILURE);
	for (int i = 0; i < 20; i++)
		runs(w, "alice", "job@overdue=1h", OUTCOME_NONE);
	runs(w, "bob", "job", SUCCESS);
	freezes(w, "root", "job", "1m");
	CHECK(shows(w, "job", TROUBLE));
	advance(w, 60000);
	runs(w, "alice", "job@overdue=1h", SUCCESS);
	CHECK(!shows(w, "job", TROUBLE));
	world_destroy(w);
}

/* Two lines with different times must not put the alarm off for ever. */
static void only_the_first_change_moves_the_clock(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=74h", SUCCESS);
	advance(w, 72 * HOUR);
	runs(w, "alice", "job@overdue=26h", OUTCOME_NONE);
	advance(w, 24 * HOUR);
	CHECK(!shows(w, "job", TROUBLE));
	runs(w, "alice", "job@overdue=25h", OUTCOME_NONE);
	advance(w, HOUR + 1);
	CHECK(shows(w, "job", TROUBLE));
	world_destroy(w);
}

static void a_refused_request_sets_the_watch(void)
{
	struct world *w = world_create();

	opens(w, "bob", "job");
	CHECK(got(w, opens(w, "alice", "job@try,overdue=1h"), ERR_WOULD_WAIT));
	CHECK(shows(w, "job",
		"\"last\":null,\"watch\":{\"overdue_ms\":3600000,"
		"\"changed_ts\":\"2026-01-28T20:15:12.123Z\",\"due_ts\":\"2026-01-28T21:15:12."
		"123Z\","
		"\"overdue\":false,\"excused\":false,\"acked\":null,"
		"\"refused_ts\":\"2026-01-28T20:15:12.123Z\","
		"\"refusal\":\"held\"}"));
	CHECK(got(w, opens(w, "carol", "job@slots=2,overdue=1h"), ERR_INVALID));
	CHECK(shows(w, "job", "\"uid\":1003"));
	runs(w, "alice", "nightly@every=4h,overdue=1d", SUCCESS);
	CHECK(got(w, opens(w, "alice", "nightly@every=4h,try"), ERR_WOULD_WAIT));
	CHECK(got(w, freezes(w, "alice", "nightly", "1h"), ERR_PERMISSION));
	CHECK(shows(w, "nightly", "\"refused_ts\":null"));
	world_destroy(w);
}

static bool excuses(const char *who, const char *name)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=1h", SUCCESS);
	const uint64_t id = opens(w, who, "job");

	CHECK(got(w, freezes(w, who, name, "2h"), OK));
	closes_id(w, id);
	advance(w, 2 * HOUR - 1);
	const bool excused = !shows(w, "job", TROUBLE);

	advance(w, 1);
	CHECK(shows(w, "job", TROUBLE));
	world_destroy(w);
	return excused;
}

static void a_freeze_excuses_while_it_lasts(void)
{
	CHECK(excuses("root", "job") && excuses("root", "@all"));
	CHECK(excuses("ops", "job") && excuses("alice", "job"));
	CHECK(!excuses("bob", "job"));
}

static void a_record_without_a_watch_goes_after_30_days(void)
{
	struct world *w = world_create();

	runs(w, "alice", "a+b+c", FAILURE);
	runs(w, "alice", "watched@overdue=400d", SUCCESS);
	advance(w, 30 * DAY);
	check_names(w, "a b c watched ");
	advance(w, 1);
	check_names(w, "watched ");
	runs(w, "alice", "a", OUTCOME_NONE);
	runs(w, "alice", "b", SUCCESS);
	check_names(w, "b watched ");
	CHECK(shows(w, "b", "\"runs\":\"s\""));
	wall_jumps(w, -(int64_t)DAY); /* c is really gone */
	check_names(w, "b watched ");
	world_destroy(w);
}

static void the_oldest_record_makes_room_but_never_a_watch(void)
{
	struct world *w = world_limited(LIMIT_JOBS, 3, 4);

	runs(w, "alice", "a@overdue=1h", SUCCESS);
	runs(w, "alice", "b+c", SUCCESS);
	runs(w, "alice", "b", SUCCESS);
	world_restart(w, true, true);
	world_restart(w, true, true); /* from a checkpoint */
	runs(w, "alice", "d", SUCCESS);
	check_names(w, "a b d ");
	runs(w, "bob", "e+f", SUCCESS);
	check_names(w, "a d e f ");
	runs(w, "carol", "g+h+i+j@overdue=1h", SUCCESS);
	check_names(w, "a g h i j "); /* j only wants a watch */
	CHECK(got(w, opens(w, "bob", "k@overdue=1h"), OK));
	runs(w, "root", "r@overdue=1h", SUCCESS);
	check_names(w, "a g h i j k r ");
	world_destroy(w);
}

#define WANTS "\"wants_watch\":true"

/* Runs the jobs `prefix`0, `prefix`1 and so on once each, with `options` after each name. */
static void many_run(struct world *w, const char *who, char prefix, int count, const char *options)
{
	char spec[64];

	for (int i = 0; i < count; i++) {
		snprintf(spec, sizeof(spec), "%c%d%s", prefix, i, options);
		runs(w, who, spec, SUCCESS);
	}
}

static void a_refused_watch_is_remembered_until_it_is_set(void)
{
	struct world *w = world_limited(LIMIT_JOBS, 2, 8);

	runs(w, "alice", "a+b+c+d@overdue=1h", FAILURE);
	CHECK(!shows(w, "b", WANTS) && shows(w, "c", WANTS) && shows(w, "d", WANTS));
	CHECK(got(w, forgets(w, "alice", "a"), OK));
	wall_jumps(w, 40 * (int64_t)DAY);
	many_run(w, "alice", 'u', 3, "");
	runs(w, "alice", "d", SUCCESS);
	world_restart(w, true, true);
	world_restart(w, true, true); /* from a checkpoint */
	check_names(w, "b c d u2 ");
	CHECK(shows(w, "c", WANTS) && shows(w, "d", WANTS));
	closes_id(w, opens(w, "alice", "c@overdue=1h"));
	CHECK(!shows(w, "c", WANTS) && shows(w, "c", "\"trouble\":true"));
	CHECK(got(w, forgets(w, "alice", "d"), OK));
	CHECK(!shows(w, NULL, WANTS));
	world_destroy(w);
}

static void one_record_stands_for_too_many_refused_watches(void)
{
	struct world *w = world_limited(LIMIT_JOBS, 1, 1);

	many_run(w, "alice", 'w', 1 + 1024, "@overdue=1h");
	CHECK(shows(w, "w1024", WANTS) && !shows(w, "lokt.more-jobs", WANTS));
	many_run(w, "bob", 'x', 2, "@overdue=1h");
	world_restart(w, true, true);
	world_restart(w, true, true); /* from a checkpoint */
	CHECK(shows(w, "lokt.more-jobs", WANTS) && !shows(w, "x0", WANTS));
	CHECK(got(w, forgets(w, "bob", "lokt.more-jobs"), ERR_PERMISSION));
	CHECK(got(w, forgets(w, "root", "lokt.more-jobs"), OK));
	world_destroy(w);
}

static void the_default_gives_its_room_only_to_watches(void)
{
	static const char *const others[] = {"bob", "carol", "dave", "erin"};
	struct world *w = world_limited(LIMIT_JOBS, 4096, 16384);

	many_run(w, "alice", 'u', 257, "");
	many_run(w, "alice", 'w', 300, "@overdue=1h");
	CHECK(!shows(w, "u0", "runs") && shows(w, "u1", "runs") && !shows(w, NULL, WANTS));
	for (int i = 0; i < 4; i++)
		many_run(w, others[i], 'o', i < 3 ? 256 : 1, "");
	CHECK(!shows(w, "u1", "runs") && shows(w, "u2", "runs"));
	world_destroy(w);

	w = world_limited(LIMIT_JOBS, 1000, 4000);
	many_run(w, "alice", 'u', 300, "");
	CHECK(shows(w, "u0", "runs"));
	world_destroy(w);
}

static void version_6_keeps_its_limits(void)
{
	struct world *w = world_limited(LIMIT_JOBS, 4096, 1);

	w->settings.rules = 6;
	world_configure(w);
	many_run(w, "root", 'u', 300, "");
	CHECK(shows(w, "u0", "runs"));
	runs(w, "root", "a@overdue=1h", SUCCESS);
	runs(w, "alice", "b+c@overdue=1h", FAILURE);
	CHECK(!shows(w, NULL, WANTS) && !log_has(w, "\"event\":\"watch\",\"names\""));
	world_destroy(w);
}

static void a_user_forgets_only_own_records(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=1h", SUCCESS);
	runs(w, "bob", "job", SUCCESS);
	runs(w, "dave", "job+other", SUCCESS);
	check_names(w, "job other ");
	CHECK(got(w, forgets(w, "alice", "none"), ERR_ABSENT));
	CHECK(got(w, forgets(w, "carol", "job"), ERR_PERMISSION));
	CHECK(got(w, forgets(w, "alice", "job"), OK));
	CHECK(!shows(w, "job", "1001") && shows(w, "job", "1002"));
	CHECK(got(w, forgets(w, "ops", "job"), OK));
	world_restart(w, true, true);
	check_names(w, "other ");
	world_destroy(w);
}

static void records_follow_the_log_when_it_fails(void)
{
	struct world *w = world_create();
	const uint64_t id = opens(w, "alice", "owed");

	log_fails(w);
	world_begin(w);
	takes(w, "alice", "undone", "1h");
	removes(w, "alice", "undone@exit=1");
	reports(w, id, FAILURE);
	closes_id(w, id);
	world_commit(w);
	opens(w, "alice", "refused@overdue=1h");
	CHECK(got(w, forgets(w, "alice", "owed"), ERR_LOG));
	check_names(w, "owed ");
	log_works(w);
	world_restart(w, true, true);
	check_names(w, "owed ");
	world_destroy(w);
}

static void a_waiter_sets_its_watch_again_after_a_crash(void)
{
	struct world *w = world_create();

	opens(w, "bob", "job");
	const size_t logged = w->journal.text.len;
	const struct chain chain = w->journal.chain;

	opens(w, "alice", "job@overdue=1h");
	w->journal.text.len = logged;
	w->journal.chain = chain;
	world_survive(w);
	check_names(w, "job ");
	world_destroy(w);
}

static int part_replays(struct engine *engine, const char *members)
{
	char line[512];
	const int len = snprintf(line, sizeof(line),
		"{\"event\":\"checkpoint\",\"next_token\":1,\"token_limit\":9,\"jobs\":[{%s}]}",
		members);

	return journal_line(engine, line, (size_t)len, true);
}

static void an_impossible_record_is_refused(void)
{
	static const char *const impossible[] = {"\"name\":\"b\"",
		"\"name\":\"a\",\"overdue_ms\":1", "\"name\":\"b+c\",\"overdue_ms\":1",
		"\"name\":\"b\",\"overdue_ms\":34560000001",
		"\"name\":\"b\",\"overdue_ms\":1,\"wants_watch\":1",
		"\"name\":\"b\",\"runs\":\"x\",\"ended\":\"release\"",
		"\"name\":\"b\",\"runs\":\"sssssssssssssssss\",\"ended\":\"release\"",
		"\"name\":\"b\",\"runs\":\"s\",\"ended\":\"thaw\""};
	struct engine *engine = engine_create();

	CHECK(engine);
	CHECK_EQUAL(
		part_replays(engine,
			"\"name\":\"a\",\"runs\":\"s\",\"ended\":\"release\",\"ran_on\":\"h1\""),
		OK);
	for (size_t i = 0; i < sizeof(impossible) / sizeof(impossible[0]); i++)
		CHECK_EQUAL(part_replays(engine, impossible[i]), ERR_CORRUPT);
	engine_destroy(engine);
}

static void older_rules_remember_nothing(void)
{
	struct world *w = world_create();

	w->settings.rules = 4;
	world_configure(w);
	runs(w, "alice", "job@overdue=1h", FAILURE);
	world_step(w, &(struct event){.kind = EVENT_WITHDRAW, .id = opens(w, "alice", "job")});
	CHECK(!log_has(w, "watch") && !log_has(w, "returned"));
	w->settings.rules = RULES;
	world_restart(w, true, true);
	check_names(w, "");
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"an outcome begins a record", an_outcome_begins_a_record},
		{"a lost hold has failed", a_lost_hold_has_failed},
		{"a grant that is given back is no run", a_grant_that_is_given_back_is_no_run},
		{"a watch finds a job that has stopped", a_watch_finds_a_job_that_has_stopped},
		{"a failure is trouble until a success", a_failure_is_trouble_until_a_success},
		{"only the first change moves the clock", only_the_first_change_moves_the_clock},
		{"a refused request sets the watch", a_refused_request_sets_the_watch},
		{"a freeze excuses while it lasts", a_freeze_excuses_while_it_lasts},
		{"a record without a watch goes after 30 days",
			a_record_without_a_watch_goes_after_30_days},
		{"the oldest record makes room, but never a watch",
			the_oldest_record_makes_room_but_never_a_watch},
		{"a refused watch is remembered until it is set",
			a_refused_watch_is_remembered_until_it_is_set},
		{"one record stands for too many refused watches",
			one_record_stands_for_too_many_refused_watches},
		{"the default gives its room only to watches",
			the_default_gives_its_room_only_to_watches},
		{"version 6 keeps its limits", version_6_keeps_its_limits},
		{"a user forgets only own records", a_user_forgets_only_own_records},
		{"records follow the log when it fails", records_follow_the_log_when_it_fails},
		{"a waiter sets its watch again after a crash",
			a_waiter_sets_its_watch_again_after_a_crash},
		{"an impossible record is refused", an_impossible_record_is_refused},
		{"older rules remember nothing", older_rules_remember_nothing},
	};

	return CHECK_RUN(cases);
}

/* Tests that a job in trouble stays in trouble when its `overdue` time changes, when it gets a file in declared/, or when
 * it is imported. Also tests jobs whose last success lies in the future because the clock was set back. */
#include <string.h>

#include "core/state/job.h"
#include "core/view/jobs.h"
#include "harness/declared_deed.h"
#include "harness/deed.h"
#include "harness/job_deed.h"

#define DECLARED "\"declared\":true"

/* Imports alice's watch of one hour. `key` is a member about its trouble, and has a time of the story. Returns the answer. */
static enum err imports(struct world *w, const char *key, int64_t at_ms, bool acked)
{
	struct event event = {.kind = EVENT_IMPORT};
	char owner[OWNER_MAX + 1];
	struct text line = {0};

	text_put(
		&line, "{\"event\":\"watch\",\"name\":\"job\",\"uid\":1001,\"overdue_ms\":3600000");
	text_key_time(&line, key, w->start.wall_ms + at_ms);
	if (acked)
		text_key_time(&line, "acked_ts", w->now.wall_ms);
	text_put(&line, ",\"failures\":2}");
	event.line = line.data;
	event.line_len = line.len;
	event.who = actor_of("root", owner);
	const uint64_t id = event.id = request_add(w, &event, "root", "");

	world_step(w, &event);
	text_finish(&line);
	return w->requests[id - 1].err;
}

static void another_time_ends_no_trouble(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=2h", SUCCESS);
	advance(w, 3 * HOUR);
	runs(w, "alice", "job@overdue=1h", OUTCOME_NONE);
	CHECK(in_trouble(w, "job"));
	runs(w, "alice", "job@overdue=9d", OUTCOME_NONE);
	CHECK(in_trouble(w, "job"));
	runs(w, "alice", "job@overdue=9d", SUCCESS);
	advance(w, DAY);
	CHECK(!in_trouble(w, "job"));
	world_destroy(w);
}

static void a_success_in_the_future_is_overdue(void)
{
	struct world *w = world_create();

	runs(w, "alice", "job@overdue=1h", SUCCESS);
	wall_jumps(w, -(int64_t)HOUR);
	CHECK(!in_trouble(w, "job"));
	wall_jumps(w, -1);
	freezes(w, "root", "job@label=x", "1h");
	CHECK(in_trouble(w, "job") && shows(w, "job", "\"overdue\":true"));
	unfreezes(w, "root", "job@label=x");
	runs(w, "alice", "job@overdue=9h", OUTCOME_NONE);
	CHECK(in_trouble(w, "job"));
	runs(w, "alice", "job@overdue=9h", SUCCESS);
	CHECK(!in_trouble(w, "job"));
	world_destroy(w);
}

static void a_declaration_takes_over_the_worst_record(void)
{
	struct world *w = world_create();

	runs(w, "alice", "a+b+c@overdue=1h", SUCCESS);
	advance(w, 2 * HOUR);
	runs(w, "bob", "a@overdue=1h", FAILURE);
	runs(w, "carol", "a+b@overdue=1h", SUCCESS);
	acks(w, "alice", "c");
	declares(w, "a@overdue=9d", 0666);
	declares(w, "b@overdue=9d", 0666);
	declares(w, "c@overdue=1h", 0666);
	CHECK(in_trouble(w, "a") && shows(w, "a", DECLARED "," TROUBLE ",\"runs\":\"f\""));
	CHECK(in_trouble(w, "b") && !in_trouble(w, "c") && shows(w, "c", "\"acked\":{"));
	runs(w, "dave", "a+b", SUCCESS);
	CHECK(!in_trouble(w, NULL));
	world_destroy(w);
}

static void a_job_without_a_watch_counts_until_another_succeeds(void)
{
	struct world *w = world_create();

	runs(w, "alice", "a+b", FAILURE);
	advance(w, 1);
	runs(w, "bob", "b", SUCCESS);
	declares(w, "a@overdue=1h", 0666);
	declares(w, "b@overdue=1h", 0666);
	CHECK(in_trouble(w, "a") && !in_trouble(w, "b"));
	world_destroy(w);
}

static void a_declaration_misses_no_watched_run(void)
{
	struct world *w = world_create();
	const uint64_t id = opens(w, "alice", "job@overdue=1h");

	declares(w, "job@overdue=1h", 0666);
	ends(w, id, FAILURE);
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void a_successor_continues_the_record(void)
{
	struct world *w = world_create();

	declares(w, "job@overdue=1h", 0666);
	advance(w, HOUR - JOB_REMOVED_MS);
	undeclares(w, "job@overdue=1h");
	CHECK(!in_trouble(w, NULL) && !shows(w, NULL, "job"));
	CHECK(got(w, forgets(w, "root", "job"), ERR_ABSENT));
	advance(w, JOB_REMOVED_MS);
	declares(w, "job@overdue=1h", 0666);
	CHECK(!in_trouble(w, "job"));
	advance(w, 1);
	CHECK(in_trouble(w, "job"));
	runs(w, "bob", "job", SUCCESS);
	undeclares(w, "job@overdue=1h");
	runs(w, "bob", "job", FAILURE);
	declares(w, "job@overdue=2h", 0666);
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void a_removed_watch_is_gone_after_a_minute(void)
{
	struct world *w = world_create();

	declares(w, "a@overdue=1h", 0666);
	declares(w, "b@overdue=1h", 0666);
	advance(w, 2 * HOUR);
	undeclares(w, "a@overdue=1h");
	undeclares(w, "b@overdue=1h");
	advance(w, JOB_REMOVED_MS + 1);
	declares(w, "a@overdue=1h", 0666);
	CHECK(!in_trouble(w, NULL));
	undeclares(w, "a@overdue=1h");
	CHECK(job_after(w->engine, "a", NULL) && !job_after(w->engine, "b", NULL));
	world_destroy(w);
}

static void an_import_brings_a_failure(void)
{
	struct world *w = world_create();

	CHECK_EQUAL(imports(w, "failed_ts", -1, false), OK);
	CHECK(in_trouble(w, "job") && shows(w, "job", "\"runs\":\"\",\"failures\":2"));
	acks(w, "alice", "job");
	CHECK(imports(w, "failed_ts", -1, false) == OK && !in_trouble(w, "job"));
	runs(w, "alice", "job@overdue=1h", SUCCESS);
	CHECK(imports(w, "failed_ts", -1, false) == OK && !in_trouble(w, "job"));
	CHECK(imports(w, "due_ts", -1, false) == OK && !in_trouble(w, "job"));
	world_destroy(w);
}

static void an_import_reaches_a_watch_that_is_there(void)
{
	struct world *w = world_create();

	declares(w, "job@overdue=9d", 0666);
	CHECK_EQUAL(imports(w, "due_ts", -1, false), OK);
	CHECK(in_trouble(w, "job") && shows(w, "job", "\"overdue_ms\":777600000"));
	CHECK(imports(w, "failed_ts", -1, true) == OK && in_trouble(w, "job"));
	world_destroy(w);
}

static void an_import_keeps_an_acknowledgement(void)
{
	struct world *w = world_create();

	CHECK(imports(w, "due_ts", -1, true) == OK && !in_trouble(w, "job"));
	advance(w, HOUR + 1);
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static void only_a_declared_watch_can_be_hidden(void)
{
	struct world *w = world_create();
	struct record part = record_new(PART_JOB, 0);

	strcpy(part.names, "job");
	part.past.former_ms = HOUR;
	CHECK_EQUAL(engine_replay(w->engine, &part), ERR_CORRUPT);
	world_destroy(w);
}

static void an_imported_deadline_in_the_future_earns_no_time(void)
{
	struct world *w = world_create();

	freezes(w, "root", "job", "2h");
	advance(w, HOUR);
	CHECK_EQUAL(imports(w, "due_ts", 5 * DAY, false), OK);
	CHECK(got(w, opens(w, "alice", "job@overdue=1h"), ERR_FROZEN));
	unfreezes(w, "root", "job");
	CHECK(in_trouble(w, "job"));
	world_destroy(w);
}

static bool has_rebooted(const void *cluster, uint32_t host)
{
	(void)cluster;
	(void)host;
	return true;
}

/* Returns true if the status or the record of `name` contains `wanted` when every host has rebooted. */
static bool shows_after_reboot(const struct world *w, const char *name, const char *wanted)
{
	struct view view = world_view(w, w->engine);
	struct text text = {0};

	view.host_rebooted = has_rebooted;
	view_name(&view, name, false, &text);
	view_jobs(&view, name, &text);
	text_add(&text, "", 1);
	const bool has = strstr(text.data, wanted);

	text_finish(&text);
	return has;
}

static void a_run_on_a_rebooted_host_is_trouble(void)
{
	struct world *w = world_create();

	takes(w, "alice", "run@owner=alice:grace-0123456789,overdue=1d", "1h");
	takes(w, "alice", "plain@overdue=1d", "1h");
	runs(w, "alice", "visited@overdue=1d", SUCCESS);
	takes(w, "alice", "visited@owner=alice:grace-0123456789", "1h");
	CHECK(!in_trouble(w, NULL) && !shows_after_reboot(w, "visited", TROUBLE));
	CHECK(shows_after_reboot(w, "run", "\"rebooted\":true"));
	CHECK(shows_after_reboot(w, "run", TROUBLE));
	CHECK(!shows_after_reboot(w, "plain", "\"rebooted\""));
	CHECK(!shows_after_reboot(w, "plain", TROUBLE));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"another time ends no trouble", another_time_ends_no_trouble},
		{"a success in the future is overdue", a_success_in_the_future_is_overdue},
		{"a declaration takes over the worst record",
			a_declaration_takes_over_the_worst_record},
		{"a job without a watch counts until another succeeds",
			a_job_without_a_watch_counts_until_another_succeeds},
		{"a declaration misses no watched run", a_declaration_misses_no_watched_run},
		{"a successor continues the record", a_successor_continues_the_record},
		{"a removed watch is gone after a minute", a_removed_watch_is_gone_after_a_minute},
		{"an import brings a failure", an_import_brings_a_failure},
		{"an import reaches a watch that is there",
			an_import_reaches_a_watch_that_is_there},
		{"an import keeps an acknowledgement", an_import_keeps_an_acknowledgement},
		{"only a declared watch can be hidden", only_a_declared_watch_can_be_hidden},
		{"an imported deadline in the future earns no time",
			an_imported_deadline_in_the_future_earns_no_time},
		{"a run on a rebooted host is trouble", a_run_on_a_rebooted_host_is_trouble},
	};

	return CHECK_RUN(cases);
}

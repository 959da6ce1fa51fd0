/* Tests how a job's exit code or signal shows in the audit line that ends its hold, in its cooldown, and in the metrics. */
#include <string.h>

#include "core/view/obstacle.h"
#include "harness/lock_deed.h"
#include "harness/story.h"

static uint32_t parsed(const char *text)
{
	return outcome_parse(text, strlen(text));
}

static bool metrics_have(const struct world *w, const char *line)
{
	const struct view view = world_view(w, w->engine);
	struct text text = {0};
	bool has;

	view_metrics(&view, &text);
	has = memmem(text.data, text.len, line, strlen(line));
	text_finish(&text);
	return has;
}

/* Opens a lock and reports an outcome through it. */
static void runs(struct world *w, const char *who, const char *spec, const char *outcome)
{
	reports(w, opens(w, who, spec), parsed(outcome));
}

static void only_a_code_or_a_signal_is_an_outcome(void)
{
	static const char *const bad[] = {"", "exit", "exit ", "exit 256", "exit -1", "exit 01",
		"exit 1 2", "exit=1", "exit  1", "signal 0", "signal 65", "signal TERM", "renew 1"};

	CHECK_EQUAL(parsed("exit 0"), OUTCOME_EXIT);
	CHECK_EQUAL(parsed(" exit 255\n"), OUTCOME_EXIT + 255);
	CHECK_EQUAL(parsed("signal 1"), OUTCOME_SIGNAL + 1);
	CHECK_EQUAL(parsed("signal 64\n"), OUTCOME_MAX);
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		CHECK_EQUAL(parsed(bad[i]), OUTCOME_NONE);
}

static void the_last_line_of_a_hold_has_it(void)
{
	struct world *w = world_create();

	opens(w, "alice", "a");
	closes(w, "alice", "a");
	CHECK(!log_has(w, "\"exit\"") && !log_has(w, "\"signal\""));
	runs(w, "alice", "a", "exit 0");
	closes(w, "alice", "a");
	CHECK(log_has(w, "\"held_ms\":0,\"exit\":0,"));
	CHECK(metrics_have(w, "\nlokt_jobs_failed_total 0\n"));
	takes(w, "bob", "b", "1s");
	removes(w, "bob", "b@signal=15");
	CHECK(log_has(w, "\"held_ms\":0,\"signal\":15,"));
	runs(w, "carol", "c", "exit 255");
	dies(w, "carol", "c", 9);
	CHECK(log_has(w, "\"reason\":\"killed\",\"exit\":255,\"prev\""));
	runs(w, "dave", "d@bind=pid", "signal 2");
	survived(w, "dave", "d", 0);
	CHECK(log_has(w, "\"reason\":\"exited\",\"signal\":2,\"told\":1,"));
	opens(w, "erin", "e");
	dies(w, "erin", "e", 9);
	CHECK(log_has(w, "\"reason\":\"killed\",\"signal\":9,\"prev\""));
	CHECK(metrics_have(w, "\nlokt_jobs_failed_total 4\n"));
	world_destroy(w);
}

static void a_lost_hold_takes_none(void)
{
	struct world *w = world_create();

	runs(w, "alice", "a@ttl=1s,every=1h", "exit 3");
	advance(w, 1000);
	closes(w, "alice", "a");
	takes(w, "bob", "b@every=1h", "1s");
	CHECK(got(w, removes(w, "root", "b@exit=3"), OK));
	CHECK(!log_has(w, "\"exit\"") && !status_has(w, "\"exit\""));
	CHECK(metrics_have(w, "\nlokt_jobs_failed_total 0\n"));
	world_destroy(w);
}

static void a_cooldown_keeps_that_of_its_own_run(void)
{
	for (int checkpoint = 0; checkpoint < 2; checkpoint++) {
		struct world *w = world_create();
		struct obstacle found;

		runs(w, "alice", "a+b@every=1h", "exit 7");
		closes(w, "alice", "a+b");
		runs(w, "bob", "a", "exit 0");
		closes(w, "bob", "a");
		runs(w, "carol", "c@every=2h", "signal 15");
		dies(w, "carol", "c", 9);
		opens(w, "dave", "d@every=3h");
		dies(w, "dave", "d", 9);
		if (checkpoint)
			world_checkpoint(w);
		world_restart(w, false, true);
		CHECK(status_has(w, "\"remaining_ms\":3600000,\"attempt\":1,\"exit\":7}"));
		CHECK(status_has(w, "\"remaining_ms\":7200000,\"attempt\":1,\"signal\":15}"));
		CHECK(status_has(w, "\"remaining_ms\":10800000,\"attempt\":1}"));
		CHECK(obstacle_cooldown(w->engine, "b", &found));
		CHECK_EQUAL(found.outcome, OUTCOME_EXIT + 7);
		world_destroy(w);
	}
}

static void metrics_name_each_long_hold_once(void)
{
	const char *path = "run/\"5%\xff";
	struct world *w = world_create();
	struct opened first = {.who = "alice", .handle = 1}, second = {.who = "bob", .handle = 2};

	first.file = creates(w, path, NODE_FILE);
	locks(w, first, HOLD_FLOCK, "exclusive");
	opens(w, "alice", "a@shared");
	advance(w, 1000);
	unlinks(w, path);
	second.file = creates(w, path, NODE_FILE);
	locks(w, second, HOLD_FLOCK, "exclusive");
	opens(w, "bob", "a@shared");
	advance(w, 598999);
	CHECK(!metrics_have(w, "\nlokt_long_hold_seconds"));
	opens(w, "carol", "young");
	advance(w, 1001);
	CHECK(metrics_have(w,
		"gauge\nlokt_long_hold_seconds{name=\"a\"} 601.000\n"
		"lokt_long_hold_seconds{name=\"run/%225%25%FF\"} 601.000\n#"));
	world_destroy(w);
}

static void metrics_show_the_oldest_hold_and_wait(void)
{
	struct world *w = world_create();

	CHECK(metrics_have(w, "\nlokt_oldest_hold_seconds 0.000\n"));
	opens(w, "alice", "a@ttl=1s");
	advance(w, 500);
	takes(w, "bob", "b", "1h");
	advance(w, 250);
	opens(w, "carol", "b");
	CHECK(metrics_have(w, "\nlokt_oldest_hold_seconds 0.750\n"));
	advance(w, 1000);
	takes(w, "dave", "b@timeout=1h", "1h");
	CHECK(metrics_have(w, "\nlokt_oldest_hold_seconds 1.250\n")); /* the older one is lost */
	CHECK(metrics_have(w, "\nlokt_oldest_wait_seconds 1.000\n"));
	interrupted(w, "carol", "b");
	advance(w, 999);
	CHECK(metrics_have(w, "\nlokt_oldest_wait_seconds 1.999\n"));
	advance(w, 1);
	CHECK(metrics_have(w, "\nlokt_oldest_wait_seconds 1.000\n"));
	removes(w, "bob", "b");
	CHECK(metrics_have(w, "\nlokt_oldest_wait_seconds 0.000\n"));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"only a code or a signal is an outcome", only_a_code_or_a_signal_is_an_outcome},
		{"the last line of a hold has it", the_last_line_of_a_hold_has_it},
		{"a lost hold takes none", a_lost_hold_takes_none},
		{"a cooldown keeps that of its own run", a_cooldown_keeps_that_of_its_own_run},
		{"metrics name each long hold once", metrics_name_each_long_hold_once},
		{"metrics show the oldest hold and wait", metrics_show_the_oldest_hold_and_wait},
	};

	return CHECK_RUN(cases);
}

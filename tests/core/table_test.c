/* The tables and the option `read`: what people and shell scripts get to see, byte by byte. */
#include <stdio.h>
#include <string.h>

#include "core/base/duration.h"
#include "core/base/verdict.h"
#include "core/view/jobs.h"
#include "core/view/named_slots.h"
#include "core/view/table.h"
#include "harness/declared_deed.h"
#include "harness/job_deed.h"
#include "harness/lock_deed.h"

/* Returns a text as a string, which lasts until the next call, and frees the text. */
static const char *string_of(struct text *text)
{
	static char string[4096];

	CHECK(!text->failed && text->len < sizeof(string));
	snprintf(string, sizeof(string), "%.*s", (int)text->len, text->len ? text->data : "");
	text_finish(text);
	return string;
}

static const char *host_name(const void *, uint32_t host, bool *local)
{
	*local = host == 1;
	return host == 2 ? "web 2" : "web1";
}

static bool has_rebooted(const void *, uint32_t)
{
	return true;
}

static void step_on_host_2(struct engine *engine, const struct event *event, struct effects *fx)
{
	struct event own = *event;

	own.who.process.host = 2;
	engine_step(engine, &own, fx);
}

/* Returns the rows of status/NAME, or with NULL of status.txt, before they are aligned. */
static const char *rows_of(const struct world *w, const char *name)
{
	const struct view view = world_view(w, w->engine);
	struct text rows = {};

	if (name)
		table_name(&view, name, false, &rows);
	else
		table_locks(&view, &rows);
	return string_of(&rows);
}

static const char *jobs_of(const struct view *view)
{
	struct text rows = {};

	table_jobs(view, &rows);
	return string_of(&rows);
}

static void columns_are_aligned(void)
{
	static const char *const cells[][2] = {{"a", "two words"}, {"größe", ""},
		{"no\302\240break\342\200\203 or\nline", "  a\nb\342\200\256c\377"},
		{"twenty-one-characters", "x"}, {"", "\302\240"}};
	struct text rows = {}, text = {};

	text_put(&rows, "NAME AGE REASON\n");
	for (size_t i = 0; i < sizeof(cells) / sizeof(*cells); i++) {
		table_word(&rows, cells[i][0]);
		table_duration(&rows, i == 1 ? -2 * (int64_t)HOUR : 120);
		table_end(&rows, cells[i][1]);
	}
	table_align(&rows, &text);
	CHECK_STRING(string_of(&text),
		"NAME              AGE   REASON\n"
		"a                 120ms two words\n"
		"größe             -2h0m -\n"
		"no?break??or?line 120ms a?b?c?\n"
		"twenty-one-characters 120ms x\n"
		"-                 120ms \302\240\n");
	table_align(&(struct text){.failed = true}, &text);
	CHECK(text.failed);
}

static void durations_are_rounded_down(void)
{
	static const struct {
		int64_t ms;
		const char *word, *words;
	} all[] = {{-1, "-", "0 ms"}, {999, "999ms", "999 ms"}, {4299, "4.2s", "4.2 s"},
		{99999, "99s", "99 s"}, {200999, "3m20s", "3 min 20 s"}, {HOUR, "1h0m", "1 h"},
		{2 * DAY - 1, "47h59m", "47 h 59 min"}, {52 * HOUR, "2d4h", "2 d 4 h"},
		{100 * DAY + HOUR, "100d", "100 d 1 h"}};
	char text[DURATION_TEXT];

	for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++) {
		duration_abridge(text, sizeof(text), all[i].ms);
		CHECK_STRING(text, all[i].word);
		duration_spell(text, all[i].ms);
		CHECK_STRING(text, all[i].words);
	}
}

static void each_fact_has_a_row(void)
{
	struct world *w = world_create();

	opens(w, "alice", "deploy@ttl=1m,reason=release 1.4");
	opens(w, "carol", "deploy");
	interrupted(w, "carol", "deploy");
	opens(w, "bob/0", "deploy@shared,frozen=wait");
	freezes(w, "root", "deploy@label=x", "1h");
	takes(w, "alice", "a+b@slots=3,take=2,owner=ci", "1h");
	runs(w, "bob", "report@every=4h", SUCCESS);
	freezes(w, "root", "zip", "1h");
	freezes(w, "root", "prod-*", "2s");
	advance(w, 40);
	CHECK_STRING(rows_of(w, nullptr),
		"prod-* frozen root 0 - - - 40ms 1.9s -\n"
		"a held ci 1001 lease 2 0,1 40ms 59m59s -\n"
		"b held ci 1001 lease 2 0,1 40ms 59m59s -\n"
		"deploy held alice 1001 1001 1 - 40ms 59s release 1.4\n"
		"deploy waiting bob 1002 - - shared 40ms - -\n"
		"deploy@label=x frozen root 0 - - - 40ms 59m59s -\n"
		"report cooldown bob 1002 - 3 - 40ms 3h59m -\n"
		"zip frozen root 0 - - - 40ms 59m59s -\n");
	CHECK_STRING(rows_of(w, "prod-web"), "prod-* frozen root 0 - - - 40ms 1.9s -\n");
	CHECK_STRING(rows_of(w, "idle"), "idle free - - - - - - - -\n");
	world_destroy(w);
}

static void a_pool_lists_its_other_slots(void)
{
	static const char *const files[] = {"b@slots=named", "b.1", "b.2", "b.10", "b.x1", "b.x2"};
	struct world *w = world_create();
	struct text rows = {};

	for (size_t i = 0; i < sizeof(files) / sizeof(*files); i++)
		declares(w, files[i], 0666);
	declares(w, "b.own", 0600);
	opens(w, "alice", "b");
	opens(w, "bob", "b.1@frozen=wait");
	freezes(w, "root", "b.x*", "1s");
	CHECK_STRING(rows_of(w, "b"),
		"b held alice 1001 1001 1 1 0ms - -\n"
		"b waiting bob 1002 1002 - 1 0ms - -\n"
		"b.2 free - - - - - - - -\n"
		"b.10 free - - - - - - - -\n"
		"b.own free - - - - - - - restricted\n"
		"b.x* frozen root 0 - - - 0ms 1.0s -\n");
	const struct view view = world_view(w, w->engine);

	table_name(&view, "b", true, &rows);
	table_name(&view, "b.2", true, &rows);
	CHECK(!strstr(string_of(&rows), "free"));
	CHECK_STRING(rows_of(w, "b.own"), "b.own free - - - - - - - restricted\n");
	CHECK_STRING(rows_of(w, "b.typo"), "b.typo free - - - - - - - undeclared\n");
	opens(w, "alice", "other");
	opens(w, "carol", "b.2+other@frozen=wait");
	CHECK(!strstr(rows_of(w, "b"), "b.2 free"));
	declares(w, "c@slots=named", 0666);
	declares(w, "c.1", 0666);
	CHECK_STRING(rows_of(w, "c"), "c.1 free - - - - - - - -\n");
	freezes(w, "root", "c.1", "1s");
	CHECK_STRING(rows_of(w, "c"), "c.1 frozen root 0 - - - 0ms 1.0s -\n");
	freezes(w, "root", "b", "2s");
	CHECK(!strstr(rows_of(w, "b"), "free"));
	CHECK_STRING(rows_of(w, "b.10"), "b frozen root 0 - - - 0ms 2.0s -\n");
	world_destroy(w);
}

static void a_file_has_its_path(void)
{
	struct world *w = world_with_file();

	locks(w, (struct opened){.who = "alice", .file = NODE_FIRST, .handle = 1}, HOLD_FLOCK,
		"exclusive");
	unlinks(w, "run/x");
	CHECK_STRING(rows_of(w, "run/x"), "run/x removed alice 1001 1001 1 - 0ms - -\n");
	const uint64_t file = creates(w, "run/x", NODE_FILE);

	locks(w, (struct opened){.who = "bob", .file = file, .handle = 2}, HOLD_FLOCK, "shared");
	links(w, file, "run/y z");
	freezes(w, "root", "run/x", "1s");
	CHECK_STRING(rows_of(w, nullptr),
		"run/x removed alice 1001 1001 1 - 0ms - -\n"
		"run/x held bob 1002 1002 2 shared 0ms - -\n"
		"run/x frozen root 0 - - - 0ms 1.0s -\n");
	CHECK_STRING(rows_of(w, "run/y z"),
		"run/y?z held bob 1002 1002 2 shared 0ms - -\n"
		"run/x frozen root 0 - - - 0ms 1.0s -\n");
	world_destroy(w);
}

static void another_host_is_named(void)
{
	struct world *w = world_create();
	struct text rows = {};

	w->step = step_on_host_2;
	opens(w, "alice", "db");
	struct view view = world_view(w, w->engine);

	view.host_name = host_name;
	table_locks(&view, &rows);
	CHECK_STRING(string_of(&rows), "db held alice@web?2 1001 2:1001 1 - 0ms - -\n");
	world_destroy(w);
}

static void each_job_has_its_verdict(void)
{
	struct world *w = world_create();

	runs(w, "alice", "acked@overdue=1d", FAILURE);
	acks(w, "alice", "acked");
	runs(w, "alice", "excused@overdue=1h", SUCCESS);
	freezes(w, "root", "excused", "1d");
	runs(w, "alice", "late@overdue=1h", SUCCESS);
	runs(w, "alice", "locked", OUTCOME_NONE);
	opens(w, "alice", "new@overdue=1d");
	runs(w, "alice", "plain", SUCCESS);
	runs(w, "alice", "shared", FAILURE);
	runs(w, "bob", "shared@overdue=1d", FAILURE);
	runs(w, "bob", "shared@overdue=1d", OUTCOME_SIGNAL + 9);
	runs(w, "alice/g", "silent@overdue=1d", OUTCOME_NONE);
	takes(w, "alice", "run@owner=alice:grace-0123456789,overdue=1d", "1d");
	advance(w, 3 * HOUR);
	struct view view = world_view(w, w->engine);

	view.host_rebooted = has_rebooted;
	CHECK_STRING(jobs_of(&view),
		"acked failed acked alice 1001 - 3h0m 21h0m exit 3\n"
		"excused excused no alice 1001 3h0m 3h0m -2h0m exit 0\n"
		"late overdue yes alice 1001 3h0m 3h0m -2h0m exit 0\n"
		"new new no - 1001 - - 21h0m -\n"
		"plain ok - alice 1001 3h0m 3h0m - exit 0\n"
		"run failed yes - 1001 - - 21h0m its host has rebooted during a run\n"
		"shared failed yes bob 1002 - 3h0m 21h0m killed by signal 9, 2 failures\n"
		"silent untold yes alice 1001 - 3h0m 21h0m ended without an exit code\n");
	CHECK_EQUAL(view_job_ended(&view, "plain"), w->start.wall_ms);
	CHECK_EQUAL(view_job_ended(&view, "new"), 0);
	world_destroy(w);
}

static void a_refused_watch_is_trouble(void)
{
	struct world *w = world_limited(LIMIT_JOBS, 1, 10);

	runs(w, "alice", "a@overdue=1h", SUCCESS);
	runs(w, "alice", "b@overdue=1h", SUCCESS);
	const struct view view = world_view(w, w->engine);

	CHECK(strstr(
		jobs_of(&view), "b ok yes alice 1001 0ms 0ms - exit 0; no room for its watch\n"));
	world_destroy(w);
}

static void an_ending_has_words(void)
{
	static const struct {
		uint32_t outcome;
		const char *event, *reason, *words;
	} all[] = {{OUTCOME_EXIT + 124, "release", "", "exit 124, timed out"},
		{OUTCOME_EXIT + 126, "release", "", "exit 126, command cannot be run"},
		{OUTCOME_EXIT + 127, "release", "", "exit 127, command not found"},
		{OUTCOME_NONE, "auto-prune", "gone",
			"its host was lost or cut off, or restarted Lokt"},
		{OUTCOME_NONE, "auto-prune", "reboot", "ended by a reboot"},
		{OUTCOME_NONE, "force-break", "", "its hold was broken"},
		{OUTCOME_NONE, "stale-break", "", "its hold expired"}};
	char text[ENDING_TEXT];

	for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++) {
		ending_spell(text, all[i].outcome, true, all[i].event, all[i].reason);
		CHECK_STRING(text, all[i].words);
	}
}

/* Returns what the opener of `spec` reads. */
static const char *words_of(struct world *w, const char *who, const char *text)
{
	const uint64_t id = opens(w, who, text);
	const struct view view = world_view(w, w->engine);
	struct text line = {};
	struct spec spec;

	CHECK_EQUAL(spec_parse(text, strlen(text), &(struct spec_defaults){}, &spec), OK);
	view_words(&view, id, &spec, &line);
	return string_of(&line);
}

static void a_holder_reads_words(void)
{
	struct world *w = world_create();
	struct spec spec;

	declares(w, "b@slots=named", 0666);
	declares(w, "b.x", 0666);
	declares(w, "b.y", 0666);
	CHECK_STRING(words_of(w, "alice", "db@read=slot+token"), "0 1\n");
	CHECK_STRING(words_of(w, "bob", "db@read=slot"), "");
	CHECK_STRING(words_of(w, "alice", "docs@shared,read=slot"), "-\n");
	CHECK_STRING(words_of(w, "alice", "p@slots=3,read=token"), "3\n");
	CHECK_STRING(words_of(w, "bob", "p+q@slots=3,take=2,read=slot"), "1,2 0,1\n");
	CHECK_STRING(words_of(w, "alice", "a+b@take=2,read=slot"), "x,y\n");
	CHECK_STRING(words_of(w, "alice", "many@slots=200,take=129,read=slot"), "-\n");
	CHECK_EQUAL(lease_parse("db@read=slots", 13, &spec), ERR_INVALID);
	world_destroy(w);
}

static void a_lease_past_its_end_has_no_words(void)
{
	struct world *w = world_create();
	const uint64_t id = takes(w, "alice", "db", "1s");
	struct view view = world_view(w, w->engine);
	struct text line = {};

	view_words(&view, id, &(struct spec){.read_token = true}, &line);
	CHECK_STRING(string_of(&line), "1\n");
	view.now.boot_ns += 1000000000;
	view_words(&view, id, &(struct spec){.read_token = true}, &line);
	CHECK_STRING(string_of(&line), "");
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"no text adds a row or moves a column", columns_are_aligned},
		{"durations are rounded down", durations_are_rounded_down},
		{"each fact has a row", each_fact_has_a_row},
		{"a pool lists its other slots", a_pool_lists_its_other_slots},
		{"a file has its path", a_file_has_its_path},
		{"another host is named", another_host_is_named},
		{"each job has its verdict", each_job_has_its_verdict},
		{"a refused watch is trouble", a_refused_watch_is_trouble},
		{"an ending has words", an_ending_has_words},
		{"a holder reads words", a_holder_reads_words},
		{"a lease past its end has no words", a_lease_past_its_end_has_no_words},
	};

	return CHECK_RUN(cases);
}

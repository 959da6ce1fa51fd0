/* See words.h. */
#include "words.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>

#include "base/json.h"
#include "base/output.h"
#include "base/user.h"
#include "client/caller.h"
#include "client/declared.h"
#include "client/hold.h"
#include "client/label.h"
#include "client/records.h"
#include "explain/event.h"

#define WEEKDAY_MS (6LL * 24 * 3600 * 1000) /* a weekday names one day within this time */

/* A short text that a function can return. */
struct brief {
	char text[LABEL_ROOM + 8];
};

/* Returns a duration in one unit: "45s", "2m", "29h", "3d". */
static struct brief span(int64_t ms)
{
	const int64_t s = MAX(ms, 0) / 1000;
	struct brief brief;

	if (s < 60)
		snprintf(brief.text, sizeof(brief.text), "%" PRId64 "s", s);
	else if (s < 3600)
		snprintf(brief.text, sizeof(brief.text), "%" PRId64 "m", s / 60);
	else if (s < 48 * 3600)
		snprintf(brief.text, sizeof(brief.text), "%" PRId64 "h", s / 3600);
	else
		snprintf(brief.text, sizeof(brief.text), "%" PRId64 "d", s / 86400);
	return brief;
}

static struct brief span_of(const cJSON *item, const char *key)
{
	return span(json_int(item, key, 0));
}

/* Returns a past moment in local time: "Mon 03:00", or its date if it is older than a week. */
static struct brief moment(int64_t ms, int64_t now_ms)
{
	const time_t seconds = ms / 1000;
	struct brief brief = {""};
	struct tm local;

	if (localtime_r(&seconds, &local))
		strftime(brief.text, sizeof(brief.text),
			now_ms - ms < WEEKDAY_MS ? "%a %H:%M" : "%Y-%m-%d", &local);
	return brief;
}

static struct who owner_of(const cJSON *item)
{
	const char *label = json_text(item, "owner");
	char base[LABEL_ROOM];

	snprintf(base, sizeof(base), "%.*s", (int)label_base_len(label), label);
	return label_who(base, json_int(item, "uid", -1));
}

/* Appends a clause, with a semicolon after any earlier one. */
static void clause_add(char out[JOB_TEXT], const char *format, ...)
	__attribute__((format(printf, 2, 3)));

static void clause_add(char out[JOB_TEXT], const char *format, ...)
{
	char clause[JOB_TEXT];
	va_list args;

	va_start(args, format);
	vsnprintf(clause, sizeof(clause), format, args);
	va_end(args);
	text_append_whole(out, JOB_TEXT, "%s%s", *out ? "; " : "", clause);
}

/* ---- what happens at the name now ---- */

/* With `obstacle` the holders are in the way of the row's job. */
static void holders_add(char out[JOB_TEXT], const struct job_row *row, bool obstacle)
{
	const cJSON *holder = json_object(row->lock, "holder");
	const int64_t slots = json_int(holder, "slots", 1);
	const int count = json_count(row->lock, "holders");
	const char *reason = json_text(holder, "reason");

	if (slots > 1)
		clause_add(out, "%" PRId64 " of %" PRId64 " slots%s", slots_used(row->lock), slots,
			obstacle ? " in use" : "");
	else if (count > 1)
		clause_add(out, "%d share it", count);
	else if (holder)
		clause_add(out, "%s%s for %s%s%s", owner_of(holder).text,
			obstacle ? " holds it" : "", span_of(holder, "age_ms").text,
			*reason ? ": " : "", reason);
}

static void waiters_add(char out[JOB_TEXT], const struct job_row *row)
{
	const int count = json_count(row->lock, "waiters");

	if (count > 0)
		clause_add(out, "%d %s", count, count == 1 ? "waits" : "wait");
}

/* With `blame` it names the freeze's owner. */
static void freeze_add(char out[JOB_TEXT], const struct job_row *row, bool blame)
{
	const char *reason = json_text(row->freeze, "reason");

	if (!*reason)
		reason = json_text(row->freeze, "label");
	if (row->freeze)
		clause_add(out, "frozen%s%s for %s more%s%s", blame ? " by " : "",
			blame ? owner_of(row->freeze).text : "",
			span_of(row->freeze, "remaining_ms").text, *reason ? ": " : "", reason);
}

/* ---- how a job failed ---- */

/* Returns how a failed run without an outcome lost its hold. */
static const char *loss_word(const cJSON *last)
{
	if (json_is(last, "reason", "gone"))
		return "its host was lost";
	if (json_is(last, "reason", "reboot"))
		return "ended by a reboot";
	return json_is(last, "event", "force-break") ? "its hold was broken" : "its hold expired";
}

/* Adds how the last run ended, unless it succeeded. */
static void ending_add(char out[JOB_TEXT], const cJSON *last)
{
	if (json_is(last, "result", "untold"))
		clause_add(out, "no outcome told");
	else if (json_int(last, "exit", 0) > 0)
		clause_add(out, "exit %" PRId64, json_int(last, "exit", 0));
	else if (json_int(last, "signal", 0) > 0)
		clause_add(out, "killed by signal %" PRId64, json_int(last, "signal", 0));
	else if (json_is(last, "result", "failed"))
		clause_add(out, "%s", loss_word(last));
}

static void failures_add(char out[JOB_TEXT], const struct job_row *row)
{
	const int64_t ended_ms = record_time_ms(json_object(row->record, "last"), "ended_ts");
	const int64_t failures = json_int(row->record, "failures", 0);

	if (!json_is(json_object(row->record, "last"), "result", "failed"))
		clause_add(out, "an earlier run failed");
	else if (failures > 1)
		clause_add(out, "failed %" PRId64 " times, last %s ago", failures,
			span(row->now_ms - ended_ms).text);
	else
		clause_add(out, "failed %s ago", span(row->now_ms - ended_ms).text);
}

static void untold_add(char out[JOB_TEXT], const struct job_row *row)
{
	const cJSON *last = json_object(row->record, "last");

	if (json_is(last, "result", "untold"))
		clause_add(out, "ended without an outcome %s ago",
			span(row->now_ms - record_time_ms(last, "ended_ts")).text);
	else
		clause_add(out, "an earlier run ended without an outcome");
}

/* ---- why a job is overdue: each function returns the word of the cause, or NULL if it has none ---- */

/* Returns the first of the lock's "holders" or "waiters" that is of the job's user, or NULL. A declared watch is of all
 * users. */
static const cJSON *own_find(const struct job_row *row, const char *key)
{
	json_each(item, row->lock, key)
		if (json_true(row->record, "declared") ||
			json_int(item, "uid", -1) == json_int(row->record, "uid", 0))
			return item;
	return NULL;
}

static int64_t refused_ms(const struct job_row *row)
{
	return record_time_ms(json_object(row->record, "watch"), "refused_ts");
}

/* A lease that has turned the job away is rather a lock for maintenance than a run. */
static bool holder_is_run(const struct job_row *row, const cJSON *holder)
{
	return !json_is(holder, "kind", "lease") || holder_has_grace(holder) ||
		refused_ms(row) < record_time_ms(holder, "acquired_ts");
}

/* Returns true if a moment lies in the future by more than the watch's time. */
static bool is_ahead(const struct job_row *row, int64_t ms)
{
	return row->watched &&
		ms - row->now_ms > json_int(json_object(row->record, "watch"), "overdue_ms", 0);
}

/* Returns when the watch's time began to run. */
static int64_t start_ms(const struct job_row *row)
{
	return MAX(
		row->success_ms, record_time_ms(json_object(row->record, "watch"), "changed_ts"));
}

static const char *clock_explain(char out[JOB_TEXT], const struct job_row *row)
{
	if (!is_ahead(row, start_ms(row)))
		return NULL;
	clause_add(out, "check the clock: %s is %s ahead",
		start_ms(row) == row->success_ms ? "last success" : "its watch",
		span(start_ms(row) - row->now_ms).text);
	return "clock";
}

static const char *present_explain(char out[JOB_TEXT], const struct job_row *row)
{
	const cJSON *holder = own_find(row, "holders"), *waiter = own_find(row, "waiters");

	if (holder && holder_is_run(row, holder)) {
		const cJSON *last = json_object(row->record, "last");
		const bool failed = json_int(last, "token", -1) == json_int(holder, "token", 0);

		clause_add(out, "%s after %s",
			failed ? "failed, but still holds it" : "still running",
			span_of(holder, "age_ms").text);
		return "running";
	}
	if (row->freeze) {
		freeze_add(out, row, true);
		return "frozen";
	}
	if (!waiter)
		return NULL;
	clause_add(out, "waits for %s", span_of(waiter, "waited_ms").text);
	holders_add(out, row, true);
	return "waiting";
}

static const char *refusal_phrase(const char *reason)
{
	static const char *const phrases[][2] = {{"held", "it was held"},
		{"frozen", "it was frozen"}, {"timeout", "its wait timed out"},
		{"cancelled", "its wait was cancelled"}, {"limit", "a limit was reached"}};

	for (size_t i = 0; i < sizeof(phrases) / sizeof(phrases[0]); i++)
		if (strcmp(reason, phrases[i][0]) == 0)
			return phrases[i][1];
	return refusal_of_terms(reason) ? refusal_of_terms(reason) : reason;
}

/* Returns true if the job was last refused for its right or its size. The next request will be refused too. */
static bool refusal_lasts(const struct job_row *row)
{
	return refusal_of_terms(json_text(json_object(row->record, "watch"), "refusal"));
}

/* A refusal counts only if no run has ended since. */
static const char *skip_explain(char out[JOB_TEXT], const struct job_row *row)
{
	const cJSON *holder = json_object(row->lock, "holder");
	const char *reason = json_text(json_object(row->record, "watch"), "refusal");

	if (refused_ms(row) <= record_time_ms(json_object(row->record, "last"), "ended_ts"))
		return NULL;
	if (holder && !refusal_lasts(row) &&
		record_time_ms(holder, "acquired_ts") <= refused_ms(row)) {
		clause_add(out, "skipped");
		holders_add(out, row, true);
	} else {
		clause_add(out, "skipped %s ago: %s", span(row->now_ms - refused_ms(row)).text,
			refusal_phrase(reason));
	}
	return "skipped";
}

/* The job still starts, but does not succeed. */
static const char *runs_explain(char out[JOB_TEXT], const struct job_row *row)
{
	const cJSON *last = json_object(row->record, "last");
	const int64_t overdue_ms = json_int(json_object(row->record, "watch"), "overdue_ms", 0);

	if (!last || row->now_ms - record_time_ms(last, "ended_ts") > overdue_ms)
		return NULL;
	if (json_is(last, "result", "untold")) {
		clause_add(out, "its last run told no outcome");
		return "untold";
	}
	if (json_int(row->record, "failures", 0) == 0)
		return NULL;
	failures_add(out, row);
	ending_add(out, last);
	return "failing";
}

/* The record has no refusals by a cooldown, so it cannot tell whether the job starts meanwhile. */
static const char *cooldown_explain(char out[JOB_TEXT], const struct job_row *row)
{
	const cJSON *cooldown = json_object(row->lock, "cooldown");

	if (!cooldown)
		return NULL;
	clause_add(out, "in a cooldown for %s more", span_of(cooldown, "remaining_ms").text);
	ending_add(out, json_object(row->record, "last"));
	return "cooldown";
}

static const char *silence_explain(char out[JOB_TEXT], const struct job_row *row)
{
	const cJSON *last = json_object(row->record, "last");
	const int64_t began_ms = record_time_ms(last, "ended_ts") - json_int(last, "held_ms", 0);

	if (last)
		clause_add(out, "not started since %s", moment(began_ms, row->now_ms).text);
	else if (row->success_ms || json_int(row->record, "failures", 0) > 0)
		clause_add(out, "not started since its import");
	else
		clause_add(out, "never started");
	ending_add(out, last);
	return CAUSE_NOT_STARTED;
}

static const char *overdue_explain(char out[JOB_TEXT], const struct job_row *row)
{
	static const char *(*const steps[])(char out[JOB_TEXT], const struct job_row *row) = {
		clock_explain, present_explain, skip_explain, runs_explain, cooldown_explain,
		silence_explain};
	const char *cause = NULL;

	for (size_t i = 0; !cause; i++)
		cause = steps[i](out, row);
	return cause;
}

/* ---- the columns ---- */

/* STATE has the exit code of a failure. Any other ending is told here. */
static void failure_explain(char out[JOB_TEXT], const struct job_row *row)
{
	const cJSON *last = json_object(row->record, "last");

	if (json_is(last, "result", "failed") && json_int(last, "exit", 0) == 0) {
		ending_add(out, last);
		text_append(out, JOB_TEXT, ", %s ago",
			span(row->now_ms - record_time_ms(last, "ended_ts")).text);
	} else {
		failures_add(out, row);
	}
}

static void now_spell(char out[JOB_TEXT], const struct job_row *row)
{
	if (row->health == HEALTH_FAILED && !row->watched)
		clause_add(out, "not watched");
	if (row->health == HEALTH_FAILED)
		failure_explain(out, row);
	if (row->health == HEALTH_UNTOLD && row->watched && json_true(row->record, "untold"))
		untold_add(out, row);
	if (refusal_lasts(row))
		skip_explain(out, row);
	holders_add(out, row, false);
	waiters_add(out, row);
	freeze_add(out, row, false);
	if (row->watched && !*out)
		strcpy(out, "watched");
	if (row->declared && !*out)
		clause_add(out, "declared for %s", declared_takers(row->declared).text);
}

static struct brief lateness(const struct job_row *row)
{
	return span(row->now_ms - record_time_ms(json_object(row->record, "watch"), "due_ts"));
}

static void state_spell(char out[JOB_TEXT], const struct job_row *row)
{
	const int64_t code = json_int(json_object(row->record, "last"), "exit", 0);

	if (row->acked)
		strcpy(out, "acked");
	else if (row->health == HEALTH_OVERDUE && !is_ahead(row, start_ms(row)))
		snprintf(out, JOB_TEXT, "overdue %s", lateness(row).text);
	else if (row->health == HEALTH_FAILED && code > 0)
		snprintf(out, JOB_TEXT, "failed (%" PRId64 ")", code);
	else if (row->health == HEALTH_UNTOLD)
		strcpy(out, "no outcome");
	else
		strcpy(out, row->health == HEALTH_NONE ? "-" : health_word(row->health));
}

static void title_spell(char out[JOB_TEXT], const struct job_row *row)
{
	char user[USER_TEXT];

	snprintf(out, JOB_TEXT, "%s", row->name);
	if (!row->watched || !row->ambiguous)
		return;
	user_spell(user, json_int(row->record, "uid", -1));
	text_append(out, JOB_TEXT, " (%s)", user);
}

static void ack_add(char out[JOB_TEXT], const struct job_row *row)
{
	char user[USER_TEXT];

	user_spell(user, json_int(row->acked, "uid", -1));
	clause_add(out, "acked by %s %s ago", user,
		span(row->now_ms - record_time_ms(row->acked, "ts")).text);
}

void job_words_make(struct job_words *words, const struct job_row *row)
{
	*words = (struct job_words){0};
	title_spell(words->title, row);
	state_spell(words->state, row);
	if (is_ahead(row, row->success_ms))
		snprintf(words->last_ok, JOB_TEXT, "in %s",
			span(row->success_ms - row->now_ms).text);
	else if (row->success_ms)
		snprintf(words->last_ok, JOB_TEXT, "%s ago",
			span(row->now_ms - row->success_ms).text);
	else
		strcpy(words->last_ok, row->record ? "never" : "-");
	if (row->acked)
		ack_add(words->now, row);
	if (row->health == HEALTH_OVERDUE)
		words->cause = overdue_explain(words->now, row);
	else
		now_spell(words->now, row);
}

static const char *run_mark(char run, bool utf8)
{
	if (run == 's')
		return utf8 ? "·" : ".";
	if (run == 'f')
		return utf8 ? "✗" : "x";
	return "?";
}

void job_runs_spell(char out[JOB_TEXT], const char *runs, size_t most, bool utf8)
{
	*out = '\0';
	for (runs += strlen(runs) - MIN(strlen(runs), most); *runs; runs++)
		text_append_whole(out, JOB_TEXT, "%s", run_mark(*runs, utf8));
}

void job_trouble_spell(char out[JOB_SENTENCE], const struct job_row *row)
{
	char title[JOB_TEXT], text[JOB_TEXT] = "";

	assert(row->trouble);
	title_spell(title, row);
	if (row->health == HEALTH_OVERDUE) {
		overdue_explain(text, row);
	} else if (row->health == HEALTH_UNTOLD) {
		untold_add(text, row);
	} else {
		failures_add(text, row);
		ending_add(text, json_object(row->record, "last"));
	}
	if (row->health == HEALTH_OVERDUE && !is_ahead(row, start_ms(row)))
		snprintf(out, JOB_SENTENCE, "%s is overdue by %s: %s", title, lateness(row).text,
			text);
	else
		snprintf(out, JOB_SENTENCE, "%s is in trouble: %s", title, text);
}

const char *health_word(enum health health)
{
	static const char *const words[] = {
		[HEALTH_OVERDUE] = "overdue",
		[HEALTH_FAILED] = "failed",
		[HEALTH_EXCUSED] = "excused",
		[HEALTH_OK] = "ok",
		[HEALTH_UNTOLD] = "untold",
		[HEALTH_NEW] = "new",
		[HEALTH_NONE] = "none",
	};

	return words[health];
}

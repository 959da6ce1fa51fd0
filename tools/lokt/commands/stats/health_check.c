/* See health_check.h. */
#include "health_check.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/output.h"
#include "base/user.h"
#include "cell.h"
#include "client/mount/label.h"
#include "client/view/view.h"
#include "report.h"

static const struct verdict ok = {CODE_OK, "ok", "ok"};
static const struct verdict failed = {CODE_HELD, "failed", "failed"};
static const struct verdict overdue = {CODE_HELD, "overdue", "overdue"};
static const struct verdict ahead = {
	CODE_HELD, "overdue", "overdue, the last success lies in the future; check the clock"};
static const struct verdict never = {CODE_NOT_FOUND, "never", "unknown, the log has no ended run"};
static const struct verdict untold = {
	CODE_NOT_FOUND, "untold", "unknown, a run ended without an exit code"};
static const struct verdict gap = {CODE_NOT_FOUND, "incomplete", "unknown, the log is incomplete"};
static const struct verdict stale = {CODE_NOT_FOUND, "unavailable", "unknown, no current state"};

void health_check_add(
	struct health_check *check, const struct run *run, const struct coverage *coverage)
{
	check->settled &= !run->grant_unread;
	check->running += run->state == RUN_HELD;
	check->abandoned += run_is_abandoned(run);
	if (run->state == RUN_HELD && run->held_ms > check->held_ms)
		check->held_ms = run->held_ms;
	/* The run was counted when it failed. This later line only adds how its hold ended. */
	if (run->counted && run->state < RUN_ENDS && run->token == check->last.token) {
		check->last.state = run->state;
		strcpy(check->last.reason, run->reason);
	}
	if (!run_counts(run))
		return;
	check->last = *run;
	check->gaps = coverage->gaps;
	if (run_result(run) == RUN_SUCCEEDED) {
		check->settled = !run->grant_unread;
		check->success = *run;
		check->success_ms = run_end_ms(run);
	} else if (run_result(run) == RUN_UNTOLD) {
		check->untold_ms = run_end_ms(run);
	}
}

void health_check_backdate(struct health_check *check, const struct records *records)
{
	view_each(record, records, jobs) {
		const int64_t success_ms = record->success_ms;
		const bool own = record->declared || record->uid == check->success.uid;

		if (own && success_ms && strcmp(record->name, check->name) == 0)
			check->success_ms = MIN(check->success_ms, success_ms);
	}
}

static const struct verdict *run_judge(const struct run *run)
{
	if (run_result(run) == RUN_SUCCEEDED)
		return &ok;
	return run_result(run) == RUN_FAILED ? &failed : &untold;
}

/* Returns the verdict on the job's last logged run. If the log has a gap after that run, the verdict is "incomplete",
 * because a later run may have ended in the gap. */
static const struct verdict *last_judge(
	const struct health_check *check, const struct coverage *log)
{
	return log->broken || log->gaps > check->gaps ? &gap : run_judge(&check->last);
}

/* Returns true if the log has no gap since `from_ms`, or still has every line that was ever logged. */
static bool log_covers(const struct coverage *log, int64_t from_ms)
{
	return !log->broken && (log->complete_ms <= from_ms || (log->first_seq <= 1 && !log->gaps));
}

bool health_check_is_settled(
	const struct health_check *check, const struct stats_query *query, int64_t within_ms)
{
	const int64_t from_ms = query->now_ms - within_ms;
	/* health_check_backdate() may move the success of a hold that has lingered out of the period. */
	const bool recent = check->success_ms >= from_ms && !check->success.lingered;

	return check->settled && (!within_ms || recent || log_covers(&query->coverage, from_ms));
}

/* Returns the verdict for --within: whether a run has succeeded in the last `within_ms`. One success is enough, unless
 * its time lies more than `within_ms` in the future. Without a success, the verdict is "incomplete" unless `covered`
 * says that the log or jobs.json covers the whole period. */
static const struct verdict *period_judge(
	const struct health_check *check, bool covered, int64_t now_ms, int64_t within_ms)
{
	const int64_t from_ms = now_ms - within_ms;

	if (check->success_ms > now_ms + within_ms)
		return &ahead;
	if (check->success_ms && check->success_ms >= from_ms)
		return &ok;
	if (!covered)
		return &gap;
	return check->untold_ms && check->untold_ms >= from_ms ? &untold : &overdue;
}

/* Returns true if the job is too new to judge: no run has ended, and no current run has lasted for all of `within_ms`
 * (0 without --within). */
static bool is_new(const struct health_check *check, int64_t within_ms)
{
	return !check->last.token && (!within_ms || check->held_ms < within_ms);
}

void health_check_judge(struct health_check *check, const struct stats_query *query,
	int64_t within_ms, bool current)
{
	const int64_t from_ms = query->now_ms - within_ms;

	if (!current)
		check->verdict = &stale;
	else if (is_new(check, within_ms))
		check->verdict = &never;
	else if (within_ms)
		check->verdict = period_judge(
			check, log_covers(&query->coverage, from_ms), query->now_ms, within_ms);
	else
		check->verdict = last_judge(check, &query->coverage);
}

bool health_check_is_open(const struct health_check *check)
{
	return check->verdict == &never || check->verdict == &gap;
}

/* Merges the job's runs from jobs.json (`summary`) into `check`. If the log has the same last run, the log's version is
 * kept, because it has more details. */
static void job_summary_merge(struct health_check *check, const struct job_summary *summary)
{
	if (summary->last.token != check->last.token &&
		run_end_ms(&summary->last) >= run_end_ms(&check->last) && summary->last.token)
		check->last = summary->last;
	/* The command failed while other processes still held the lock, and jobs.json does not say how that hold ended.
	 * The hold is over, so use RUN_GRANTED, which means that the end is unknown. */
	if (check->last.state == RUN_OUTCOME && !check->running)
		check->last.state = RUN_GRANTED;
	if (summary->success_ms > check->success_ms) {
		const bool latest = run_result(&check->last) == RUN_SUCCEEDED;

		check->success = latest ? check->last : (struct run){0};
		check->success_ms = summary->success_ms;
	}
	check->untold_ms = MAX(check->untold_ms, summary->untold_ms);
}

void health_check_add_summary(struct health_check *check, const struct job_summary *summary,
	const struct stats_query *query, int64_t within_ms)
{
	const struct coverage *log = &query->coverage;
	const int64_t from_ms = query->now_ms - within_ms;
	const bool covered =
		log_covers(log, from_ms) || MAX(summary->whole_ms, log->loss_ms) <= from_ms;

	assert(health_check_is_open(check));
	job_summary_merge(check, summary);
	if (is_new(check, within_ms))
		return;
	if (within_ms)
		check->verdict = period_judge(check, covered, query->now_ms, within_ms);
	else if (check->last.token == summary->last.token &&
		run_end_ms(&check->last) >= log->loss_ms)
		check->verdict = run_judge(&check->last);
	else
		check->verdict = &gap;
}

void health_check_add_watch(struct health_check *check, const struct job_summary *summary)
{
	const struct verdict *own = run_judge(&summary->last);

	if (!summary->last.token || own == &ok || own == check->verdict ||
		check->verdict == &failed)
		return;
	check->last = check->success = (struct run){0};
	check->success_ms = 0;
	job_summary_merge(check, summary);
	check->verdict = own;
}

static int badness(const struct verdict *verdict)
{
	if (verdict->code == CODE_HELD)
		return 2;
	return verdict->code != CODE_OK;
}

void health_check_merge(struct health_check *check, const struct health_check *other)
{
	const int worse = badness(other->verdict) - badness(check->verdict);
	const uint64_t running = check->running + other->running;
	const uint64_t abandoned = check->abandoned + other->abandoned;

	if (worse > 0 || (worse == 0 && other->success_ms < check->success_ms))
		*check = *other;
	check->running = running;
	check->abandoned = abandoned;
}

static void age_spell(struct text *text, const char *title, int64_t ended_ms, int64_t now_ms)
{
	char ago[CELL_TEXT];

	cell_duration(ago, MAX(now_ms - ended_ms, 0));
	text_printf(text, "; %s %s ago", title, ago);
}

static void run_spell(struct text *text, const char *title, const struct run *run, int64_t now_ms)
{
	char base[sizeof(run->owner)];

	snprintf(base, sizeof(base), "%.*s", (int)label_base_len(run->owner), run->owner);
	if (run_is_abandoned(run))
		age_spell(text, "last run began", run->at_ms, now_ms);
	else
		age_spell(text, title, run_end_ms(run), now_ms);
	text_put(text, " by ");
	text_put(text, label_who(base, run->uid).text);
	text_put(text, *run->host ? "@" : "");
	text_put(text, run->host);
}

void health_check_spell(
	struct text *text, const struct health_check *all, size_t count, int64_t now_ms)
{
	char outcome[RUN_WORD];

	for (const struct health_check *one = all; one < all + count; one++) {
		text_printf(text, "%s: %s", one->name, one->verdict->phrase);
		if (one->last.token) {
			run_spell(text, "last run", &one->last, now_ms);
			run_outcome(outcome, &one->last);
			text_printf(text, ": %s", outcome);
		} else if (one->watcher && one->verdict == &never) {
			char user[USER_TEXT];

			user_spell(user, one->uid);
			text_printf(text, " by %s", user);
		}
		if (!one->success_ms)
			text_put(text, "; no known success");
		else if (!one->success.token || one->success_ms < run_end_ms(&one->success))
			age_spell(text, "last success", one->success_ms, now_ms);
		else if (run_result(&one->last) != RUN_SUCCEEDED)
			run_spell(text, "last success", &one->success, now_ms);
		if (one->running > one->abandoned)
			text_printf(text, "; %" PRIu64 " running", one->running - one->abandoned);
		text_put(text, "\n");
	}
}

static void member_write(struct text *text, const char *key, const struct run *run)
{
	if (!run->token)
		return;
	text_key(text, key);
	run_write(text, run);
}

void health_check_write(
	struct text *text, const struct health_check *all, size_t count, int64_t now_ms)
{
	text_put(text, "{");
	text_key_time(text, "now", now_ms);
	text_put(text, ",\"names\":[");
	for (const struct health_check *one = all; one < all + count; one++) {
		text_element(text);
		text_put(text, "{");
		text_key_string(text, "name", one->name);
		text_key_u64(text, "status", (uint64_t)one->verdict->code);
		text_key_string(text, "verdict", one->verdict->word);
		text_key_u64(text, "running", one->running);
		member_write(text, "last", &one->last);
		member_write(text, "last_success", &one->success);
		if (one->success_ms)
			text_key_time(text, "last_success_ts", one->success_ms);
		text_put(text, "}");
	}
	text_put(text, "]}\n");
}

void health_check_measure(struct text *text, const struct health_check *all, size_t count)
{
	static const char *const metrics[][2] = {
		{"success_timestamp_seconds", "When the last successful run ended, or 0."},
		{"run_timestamp_seconds", "When the last run ended, or 0."},
		{"status", "The exit code of lokt last: 0 good, 2 bad, 3 unknown."},
		{"running", "The runs that hold the lock now."}};

	for (size_t i = 0; i < sizeof(metrics) / sizeof(metrics[0]); i++) {
		text_printf(text, "# HELP lokt_last_%s %s\n", metrics[i][0], metrics[i][1]);
		text_printf(text, "# TYPE lokt_last_%s gauge\n", metrics[i][0]);
		for (const struct health_check *one = all; one < all + count; one++) {
			const int64_t values[] = {one->success_ms / 1000,
				run_end_ms(&one->last) / 1000, one->verdict->code,
				(int64_t)one->running};

			text_printf(text, "lokt_last_%s{name=\"%s\"} %" PRId64 "\n", metrics[i][0],
				one->name, values[i]);
		}
	}
}

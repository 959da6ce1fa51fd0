/* See job_summary.h. */
#include "job_summary.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "client/view/view.h"
#include "core/base/outcome.h"

/* How long the daemon keeps the record of a job that is not watched, after its last run. */
#define KEPT_MS (30LL * 24 * 3600 * 1000)

static enum run_state state_of(const struct last_run *last)
{
	if (strcmp(last->event, "outcome") == 0)
		return RUN_OUTCOME;
	if (strcmp(last->event, "stale-break") == 0)
		return RUN_EXPIRED;
	if (strcmp(last->event, "force-break") == 0)
		return RUN_BROKEN;
	return strcmp(last->event, "auto-prune") == 0 ? RUN_PRUNED : RUN_RELEASED;
}

/* Copies how the run `last` of a job's record ended into `run`. */
static void ending_fill(struct run *run, const struct last_run *last)
{
	run->outcome = ending_outcome(last->ending);
	run->lost = run->outcome == OUTCOME_NONE && last->result == LAST_FAILED;
}

static void run_fill(struct run *run, const struct last_run *last, bool cluster)
{
	*run = (struct run){.state = state_of(last),
		.token = (uint64_t)last->token,
		.at_ms = last->ended_ms - last->held_ms,
		.waited_ms = RUN_UNKNOWN,
		.held_ms = last->held_ms};
	ending_fill(run, last);
	snprintf(run->reason, sizeof(run->reason), "%s", last->reason);
	snprintf(run->owner, sizeof(run->owner), "%s", last->owner);
	snprintf(run->host, sizeof(run->host), "%s", cluster ? last->host : "");
}

/* Returns the earliest time at which a job's record is known to have existed, or INT64_MAX. Every run of the job since
 * then has updated the record. */
static int64_t record_since_ms(const struct record *record)
{
	const int64_t times[] = {
		record->success_ms, record->last.ended_ms, record->watch.changed_ms};
	int64_t since_ms = INT64_MAX;

	for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++)
		if (times[i])
			since_ms = MIN(since_ms, times[i]);
	return since_ms;
}

/* Adds one record of jobs.json to `summary`. The record does not say when an earlier run without an outcome ended, so
 * job_summary::untold_ms gets the end of the last run, which is the latest possible time. */
static void record_add(struct job_summary *summary, const struct record *record, bool cluster)
{
	const struct last_run *last = &record->last;
	const int64_t ended_ms = last->ended_ms;
	const char *runs = record->runs, *success = strrchr(runs, RUN_SUCCEEDED);

	if (ended_ms > run_end_ms(&summary->last)) {
		run_fill(&summary->last, last, cluster);
		summary->last.uid = record->declared ? -1 : record->uid;
	}
	if (strchr(success ? success : runs, RUN_UNTOLD))
		summary->untold_ms = MAX(summary->untold_ms, ended_ms);
	summary->success_ms = MAX(summary->success_ms, record->success_ms);
}

/* The record of a declared watch has the runs of all users, but does not say who ran them. It comes after the users'
 * own records in jobs.json, so if both have the same run, the summary keeps the version that names the user. */
void job_summary_make(struct job_summary *summary, const struct records *records, const char *name,
	int64_t uid, bool cluster)
{
	int64_t declared_ms = INT64_MAX;

	*summary = (struct job_summary){0};
	view_each(record, records, jobs) {
		const bool declared = record->declared;

		if (strcmp(record->name, name) != 0 ||
			(uid != JOB_SUMMARY_ANYBODY && (declared || record->uid != uid)))
			continue;
		record_add(summary, record, cluster);
		if (declared)
			declared_ms = record_since_ms(record);
		else
			summary->whole_ms = MAX(summary->whole_ms, record_since_ms(record));
	}
	if (!summary->whole_ms)
		summary->whole_ms = INT64_MAX;
	if (uid == JOB_SUMMARY_ANYBODY) /* another user's record may have expired */
		summary->whole_ms =
			MAX(summary->whole_ms, (records ? records->now_ms : 0) - KEPT_MS);
	summary->whole_ms = MIN(summary->whole_ms, declared_ms);
}

void job_summary_outcome(struct run *run, const struct records *records, const char *name)
{
	view_each(record, records, jobs) {
		const struct last_run *last = &record->last;

		if (strcmp(record->name, name) == 0 && last->token == (int64_t)run->token)
			ending_fill(run, last);
	}
}

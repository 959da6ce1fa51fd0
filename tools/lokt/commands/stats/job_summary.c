/* See job_summary.h. */
#include "job_summary.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/json.h"
#include "client/records.h"
#include "core/base/outcome.h"

/* How long the daemon keeps the record of a job that is not watched, after its last run. */
#define KEPT_MS (30LL * 24 * 3600 * 1000)

static enum run_state state_of(const cJSON *last)
{
	if (json_is(last, "event", "outcome"))
		return RUN_OUTCOME;
	if (json_is(last, "event", "stale-break"))
		return RUN_EXPIRED;
	if (json_is(last, "event", "force-break"))
		return RUN_BROKEN;
	return json_is(last, "event", "auto-prune") ? RUN_PRUNED : RUN_RELEASED;
}

static uint32_t outcome_of(const cJSON *last)
{
	if (json_int(last, "signal", 0) > 0)
		return OUTCOME_SIGNAL + (uint32_t)json_int(last, "signal", 0);
	if (json_int(last, "exit", -1) >= 0)
		return OUTCOME_EXIT + (uint32_t)json_int(last, "exit", 0);
	return OUTCOME_NONE;
}

/* Copies how the run `last` of a job's record ended into `run`. */
static void ending_fill(struct run *run, const cJSON *last)
{
	run->outcome = outcome_of(last);
	run->lost = run->outcome == OUTCOME_NONE && json_is(last, "result", "failed");
}

static void run_fill(struct run *run, const cJSON *last, bool cluster)
{
	*run = (struct run){.state = state_of(last),
		.token = (uint64_t)json_int(last, "token", 0),
		.at_ms = record_time_ms(last, "ended_ts") - json_int(last, "held_ms", 0),
		.waited_ms = RUN_UNKNOWN,
		.held_ms = json_int(last, "held_ms", 0)};
	ending_fill(run, last);
	snprintf(run->reason, sizeof(run->reason), "%s", json_text(last, "reason"));
	snprintf(run->owner, sizeof(run->owner), "%s", json_text(last, "owner"));
	snprintf(run->host, sizeof(run->host), "%s", cluster ? json_text(last, "host") : "");
}

/* Returns the earliest time at which a job's record is known to have existed, or INT64_MAX. Every run of the job since
 * then has updated the record. */
static int64_t record_since_ms(const cJSON *record)
{
	const int64_t times[] = {record_time_ms(record, "last_success_ts"),
		record_time_ms(json_object(record, "last"), "ended_ts"),
		record_time_ms(json_object(record, "watch"), "changed_ts")};
	int64_t since_ms = INT64_MAX;

	for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++)
		if (times[i])
			since_ms = MIN(since_ms, times[i]);
	return since_ms;
}

/* Adds one record of jobs.json to `summary`. The record does not say when an earlier run without an outcome ended, so
 * job_summary::untold_ms gets the end of the last run, which is the latest possible time. */
static void record_add(struct job_summary *summary, const cJSON *record, bool cluster)
{
	const cJSON *last = json_object(record, "last");
	const int64_t ended_ms = record_time_ms(last, "ended_ts");
	const char *runs = json_text(record, "runs"), *success = strrchr(runs, RUN_SUCCEEDED);

	if (ended_ms > run_end_ms(&summary->last)) {
		run_fill(&summary->last, last, cluster);
		summary->last.uid = json_true(record, "declared") ? -1 : json_int(record, "uid", 0);
	}
	if (strchr(success ? success : runs, RUN_UNTOLD))
		summary->untold_ms = MAX(summary->untold_ms, ended_ms);
	summary->success_ms = MAX(summary->success_ms, record_time_ms(record, "last_success_ts"));
}

/* The record of a declared watch has the runs of all users, but does not say who ran them. It comes after the users'
 * own records in jobs.json, so if both have the same run, the summary keeps the version that names the user. */
void job_summary_make(struct job_summary *summary, const cJSON *records, const char *name,
	int64_t uid, bool cluster)
{
	int64_t declared_ms = INT64_MAX;

	*summary = (struct job_summary){0};
	json_each(record, records, "jobs") {
		const bool declared = json_true(record, "declared");

		if (!json_is(record, "name", name) ||
			(uid != JOB_SUMMARY_ANYBODY &&
				(declared || json_int(record, "uid", -1) != uid)))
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
			MAX(summary->whole_ms, record_time_ms(records, "now") - KEPT_MS);
	summary->whole_ms = MIN(summary->whole_ms, declared_ms);
}

void job_summary_outcome(struct run *run, const cJSON *records, const char *name)
{
	json_each(record, records, "jobs") {
		const cJSON *last = json_object(record, "last");

		if (json_is(record, "name", name) &&
			json_int(last, "token", -1) == (int64_t)run->token)
			ending_fill(run, last);
	}
}

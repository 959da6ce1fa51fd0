/* Summarizes the daemon's job records (jobs.json) for one name. `lokt last` falls back on them when the log no longer has
 * the answer. */
#ifndef TOOLS_STATS_JOB_SUMMARY_H
#define TOOLS_STATS_JOB_SUMMARY_H

#include "client/view/view.h"
#include "client/view/run.h"

#define JOB_SUMMARY_ANYBODY                                                                        \
	(-1) /* the `uid` for job_summary_make() that selects the runs of all users */

/* What jobs.json records about the runs of one job. Times are milliseconds since 1970, or 0 if there is no such run. */
struct job_summary {
	struct run last;    /* the run that ended last; its token is 0 if there is none */
	int64_t success_ms; /* when the last successful run ended */
	/* An upper bound for when a run last ended without reporting an exit code. It is 0 if no such run is known since
	 * the last success. */
	int64_t untold_ms;
	/* jobs.json is sure to have seen every success of the job after this time. INT64_MAX if jobs.json has no record
	 * of the job. */
	int64_t whole_ms;
};

/* Fills in `summary` for the job `name` from `records`, the parsed jobs.json. It uses the runs of the user `uid`, or of
 * all users if `uid` is JOB_SUMMARY_ANYBODY. If `cluster` is true, it also copies the host of the last run. */
void job_summary_make(struct job_summary *summary, const struct records *records, const char *name,
	int64_t uid, bool cluster);

/* Fills in the exit code or signal of `run` from `records`, the parsed jobs.json. Does nothing unless the last run of
 * the job `name` has the same token as `run`. */
void job_summary_outcome(struct run *run, const struct records *records, const char *name);

#endif

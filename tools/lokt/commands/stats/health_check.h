/* Decides the verdict of `lokt last` for each job, and formats the verdicts as text, JSON or metrics. */
#ifndef TOOLS_STATS_HEALTH_CHECK_H
#define TOOLS_STATS_HEALTH_CHECK_H

#include "client/view/view.h"
#include "core/base/text.h"
#include "job_summary.h"
#include "stats_query.h"

/* What `lokt last` concludes about a job: an exit code, a word for the JSON output, and a phrase for the text output. */
struct verdict {
	int code;
	const char *word, *phrase;
};

/* What `lokt last` knows about the runs of one job. `last` and `success` have the token 0 if there is no such run. */
struct health_check {
	const char *name;
	int64_t uid;  /* the user whose runs count, or JOB_SUMMARY_ANYBODY */
	bool watcher; /* that user was chosen for watching the name, and not by --user */
	bool logged;  /* true if the name occurs at all in the audit log or status.json */
	/* True if a success was read, and the grants of that run and of all later ones. Earlier lines add nothing then. */
	bool settled;
	struct run last, success; /* the last run that ended, and the last that succeeded */
	/* When the last successful run ended, in ms since 1970, or 0. It can be set while `success` is empty, because
	 * jobs.json may have only the time of that run. */
	int64_t success_ms;
	uint64_t gaps; /* how many gaps the audit log has before the end of the job's last run */
	int64_t untold_ms;  /* when a run last ended without reporting an exit code, or 0 */
	uint64_t running;   /* the number of the lock's current holders */
	uint64_t abandoned; /* how many of them are lost runs */
	int64_t held_ms;    /* how long the oldest current holder has held the lock, or 0 */
	const struct verdict *verdict; /* whether the job is healthy; set by health_check_judge() */
};

/* Adds one of a job's runs to what `check` knows about the job. `coverage` describes the part of the audit log that
 * has been read so far. */
void health_check_add(
	struct health_check *check, const struct run *run, const struct coverage *coverage);

/* Returns true if no line before the part of the audit log that was read could change the verdict. */
bool health_check_is_settled(
	const struct health_check *check, const struct stats_query *query, int64_t within_ms);

/* Lowers health_check::success_ms to the time of the last success in jobs.json (`records`), if that is earlier. Call it if
 * the hold may have outlasted the successful command (run::lingered). The time from the audit log is then the end of the
 * hold, which is too late. */
void health_check_backdate(struct health_check *check, const struct records *records);

/* Decides whether the job is healthy, and sets health_check::verdict. `within_ms` is the value of --within, or 0. If
 * `current` is false, the newest runs may be missing, and the verdict is "unavailable". */
void health_check_judge(struct health_check *check, const struct stats_query *query,
	int64_t within_ms, bool current);

/* Returns true if the audit log gave no verdict, because it has a gap or no finished run of the job. jobs.json may then
 * give one. */
bool health_check_is_open(const struct health_check *check);

/* Adds the job's runs from jobs.json (`summary`) to `check`, and decides the verdict again. Call it only if the audit
 * log gave no verdict, as health_check_is_open() reports. */
void health_check_add_summary(struct health_check *check, const struct job_summary *summary,
	const struct stats_query *query, int64_t within_ms);

/* Makes the last run of one user's watched job (`summary`) decide the verdict, if it ended worse than the last run under
 * the name. Otherwise another user's later success would hide it. `check` must have a verdict on a last run. */
void health_check_add_watch(struct health_check *check, const struct job_summary *summary);

/* Merges `other`, a check of the same name for another user, into `check`. The worse verdict counts, and of two equal ones that
 * with the older success. */
void health_check_merge(struct health_check *check, const struct health_check *other);

/* Appends the verdicts of `count` jobs to `text`, as one readable line for each job. */
void health_check_spell(
	struct text *text, const struct health_check *all, size_t count, int64_t now_ms);
/* Appends the verdicts of `count` jobs to `text`, as one JSON object. */
void health_check_write(
	struct text *text, const struct health_check *all, size_t count, int64_t now_ms);
/* Appends the verdicts of `count` jobs to `text`, as metrics for Prometheus. */
void health_check_measure(struct text *text, const struct health_check *all, size_t count);

#endif

/* Computes whether a job is healthy, failed or overdue at a given time. Both the status files and the engine's rules use
 * the result.
 *
 * `mount_uid` is the uid of the mount's owner, whose freezes excuse an overdue job as root's do. Code that applies a log
 * line does not know that uid, and passes 0. */
#ifndef CORE_HEALTH_H
#define CORE_HEALTH_H

#include "job.h"

/* The health of a job. All members are 0 or false if the job is not watched, that is, has no `overdue=`. */
struct health {
	int64_t due_ms; /* the time after which the job is overdue, in ms since 1970 */
	bool overdue;
	/* True if the job is overdue, but is not reported as unhealthy for that, because a freeze keeps it from running. */
	bool excused;
	/* True if a user has acknowledged the job's failure or lateness within the last job::overdue_ms. */
	bool acked;
	bool trouble;
};

/* Returns the health of a job at `now_ms`, taking the current freezes and holds into account. */
struct health job_health(
	const struct engine *engine, const struct job *job, int64_t now_ms, uint32_t mount_uid);

/* Returns true if a watched job holds any of the locks `names` now. Only the jobs of the user `uid` count, and those
 * whose `overdue=` comes from a declaration. A visitor never counts, and a lease only if `lokt guard --grace` has taken it. */
bool jobs_are_running(const struct engine *engine, const char *names, uint32_t uid);

/* The functions below read only the job's record and the declarations, so a rule may use them while it applies a log
 * line. */

/* Returns true if a run has failed since the job's last success. A run of `lokt guard` that reported no exit code or
 * signal counts as failed. */
bool job_has_failed(const struct job *job);

/* Returns true if `now_ms` and `moment_ms` are at most job::overdue_ms apart. Returns false for a `moment_ms` of 0, which
 * means never. */
bool job_is_within(const struct job *job, int64_t moment_ms, int64_t now_ms);

/* Returns a watched job's deadline for its next success, in ms since 1970. See health::due_ms. */
int64_t job_due(
	const struct engine *engine, const struct job *job, int64_t now_ms, uint32_t mount_uid);

/* Returns true if a job has a watch and has missed its deadline, even if a freeze excuses that. See health::overdue. */
bool job_is_overdue(
	const struct engine *engine, const struct job *job, int64_t now_ms, uint32_t mount_uid);

/* Returns true if a freeze set by the user `uid` counts as an excuse for this job being overdue. Any holder may freeze a
 * name that is not declared, and must not be able to hide another user's overdue job that way. */
bool job_heeds(
	const struct engine *engine, const struct job *job, uint32_t uid, uint32_t mount_uid);

/* Returns the deadline that a job missed during a freeze from `began_ms` to `end_ms`. Returns 0 if the deadline is
 * outside that period, or if no freeze has refused to let the job start since `began_ms`. If a user has acknowledged the
 * job's state, the deadline is at least overdue_ms after that. */
int64_t job_ran_out(const struct engine *engine, const struct job *job, int64_t began_ms,
	int64_t end_ms, uint32_t mount_uid);

#endif

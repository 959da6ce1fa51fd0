/* Computes whether a job is healthy at one moment. The views show this verdict, and the rules use it to keep trouble or
 * to acknowledge it.
 *
 * `mount_uid` is the uid of the mount's owner, whose freezes count like root's. A rule that applies a log line does not
 * know that uid, and passes 0. */
#ifndef CORE_HEALTH_H
#define CORE_HEALTH_H

#include "job.h"

/* The verdict on a job. All members are 0 or false if the job has no watch. */
struct health {
	int64_t due_ms; /* the time after which the job is overdue, in ms since 1970 */
	bool overdue;
	/* The job is overdue, but that is no trouble, since a freeze keeps it from running. */
	bool excused;
	bool acked; /* an acknowledgement is in force */
	bool trouble;
};

/* Returns the verdict on a job at `now_ms`. It also depends on the present freezes and holds. */
struct health job_health(
	const struct engine *engine, const struct job *job, int64_t now_ms, uint32_t mount_uid);

/* Returns true if one of these names has a watched job for this user, and a run of that job holds the name. */
bool jobs_are_running(const struct engine *engine, const char *names, uint32_t uid);

/* The functions below read only the job's record and the declarations, so a rule may use them while it applies a log
 * line. */

/* Returns true if a run has failed since the last success, or a run of `lokt guard` has ended without an outcome. */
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

/* Returns true if a freeze that the user `uid` has set can excuse this job. Not every freeze can: any holder may freeze a
 * name that is not declared, and must not hide the trouble of another user's job that way. */
bool job_heeds(
	const struct engine *engine, const struct job *job, uint32_t uid, uint32_t mount_uid);

/* Returns the deadline that a job missed during a freeze, which lasted from `began_ms` to `end_ms`. An acknowledgement
 * postpones that deadline. Returns 0 if the deadline is outside the freeze, or if no freeze has refused a start of the
 * job since `began_ms`. */
int64_t job_ran_out(const struct engine *engine, const struct job *job, int64_t began_ms,
	int64_t end_ms, uint32_t mount_uid);

#endif

/* How a job stands at one moment. The views show this verdict, and the rules use it to keep trouble or to acknowledge it.
 *
 * `mount_uid` is the owner of the mount, whose freezes count like root's. A rule that applies a line does not know it, and passes 0. */
#ifndef CORE_HEALTH_H
#define CORE_HEALTH_H

#include "job.h"

/* The verdict on a job. All members are 0 or false if the job has no watch. */
struct health {
	int64_t due_ms; /* it is overdue after this time */
	bool overdue;
	bool excused; /* a freeze keeps it from running, and being overdue is no trouble */
	bool acked;   /* an acknowledgement is in force */
	bool trouble;
};

/* Returns the verdict. It depends on the present freezes and holds. */
struct health job_health(
	const struct engine *engine, const struct job *job, int64_t now_ms, uint32_t mount_uid);

/* Returns true if one of these names has a watched job for this user, and a run of that job holds the name. */
bool jobs_are_running(const struct engine *engine, const char *names, uint32_t uid);

/* The functions below read only the record and the declarations, so a rule may use them while it applies a line. */

/* Returns true if a run has failed since the last success, or a run of `lokt guard` has ended without an outcome. */
bool job_has_failed(const struct job *job);

/* Returns true if `now_ms` is within the watch's time of a moment, which may be 0 for never. */
bool job_is_within(const struct job *job, int64_t moment_ms, int64_t now_ms);

/* Return health::due_ms and health::overdue. */
int64_t job_due(
	const struct engine *engine, const struct job *job, int64_t now_ms, uint32_t mount_uid);
bool job_is_overdue(
	const struct engine *engine, const struct job *job, int64_t now_ms, uint32_t mount_uid);

/* Returns true if a freeze by this user counts for the job. Any holder may freeze a name that is not declared, and must not hide
 * the trouble of another user's job that way. */
bool job_heeds(
	const struct engine *engine, const struct job *job, uint32_t uid, uint32_t mount_uid);

/* Returns the deadline that the job missed during a freeze, which lasted from `began_ms` to `end_ms`. An acknowledgement postpones
 * that deadline. Returns 0 if the deadline is outside the freeze, or if no start was refused as frozen since `began_ms`. */
int64_t job_ran_out(const struct engine *engine, const struct job *job, int64_t began_ms,
	int64_t end_ms, uint32_t mount_uid);

#endif

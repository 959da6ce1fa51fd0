/* Finds out why a job is overdue. */
#ifndef TOOLS_JOBS_CAUSE_H
#define TOOLS_JOBS_CAUSE_H

#include "rows.h"

enum cause_kind {
	/* The clock is wrong: the job's last success, or the last change of its watch, is dated in the future. */
	CAUSE_CLOCK,
	CAUSE_RUNNING, /* a run of the job still holds the lock */
	CAUSE_FROZEN,
	CAUSE_WAITING,
	CAUSE_SKIPPED, /* the job's last request for its lock was refused */
	CAUSE_UNTOLD,  /* the job still starts, but its last run had no exit code */
	CAUSE_FAILING, /* the job still starts, but fails */
	CAUSE_COOLDOWN,
	CAUSE_NOT_STARTED, /* the job has stopped asking for its lock */
};

struct cause {
	enum cause_kind kind;
	const char *word; /* the cause as one word for programs, such as "not-started" */
	const char *text; /* the cause as a phrase for people; allocated by str(), see base/str.h */
};

/* Returns why a job is overdue: the first cause that applies, in the order of enum cause_kind. */
struct cause cause_find(const struct job_row *row);

/* Returns true if the time `ms` (since 1970) is so far in the future that a clock must be wrong: further than the job's
 * --overdue-after. Always returns false for a job that is not watched. */
bool moment_is_ahead(const struct job_row *row, int64_t ms);

#endif

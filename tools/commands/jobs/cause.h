/* Why a job is overdue. */
#ifndef TOOLS_JOBS_CAUSE_H
#define TOOLS_JOBS_CAUSE_H

#include "rows.h"

enum cause_kind {
	CAUSE_CLOCK,   /* its time began to run in the future */
	CAUSE_RUNNING, /* it has the lock */
	CAUSE_FROZEN,
	CAUSE_WAITING,
	CAUSE_SKIPPED, /* it was refused */
	CAUSE_UNTOLD,  /* it still starts, but reports no outcome */
	CAUSE_FAILING, /* it still starts, but fails */
	CAUSE_COOLDOWN,
	CAUSE_NOT_STARTED, /* it has stopped asking for its lock */
};

struct cause {
	enum cause_kind kind;
	const char *word; /* for programs: "not-started" */
	const char *text; /* for people; a string of base/str.h */
};

/* Returns the first of the causes above that applies to an overdue job. */
struct cause cause_find(const struct job_row *row);

/* Returns true if a moment lies in the future by more than the time of the row's watch. */
bool moment_is_ahead(const struct job_row *row, int64_t ms);

#endif

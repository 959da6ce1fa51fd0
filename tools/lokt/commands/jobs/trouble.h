/* Finds and describes the watched jobs that have failed or are overdue, for `lokt why` and `lokt top`. */
#ifndef TOOLS_JOBS_TROUBLE_H
#define TOOLS_JOBS_TROUBLE_H

#include "rows.h"

struct advice;
struct mount;
struct reasons;

/* The rows of the watched jobs that have failed or are overdue, and the job records that the rows refer to. Initialize it
 * with zeros. */
struct trouble {
	cJSON *records; /* the parsed jobs.json, or NULL if the daemon has no such file; owned */
	struct job_rows rows;
};

/* Fills trouble::rows with the failed or overdue jobs for which passes(name, filter) is true. `status` is the status of
 * the mount or of one lock. The rows point into `status` and trouble::records, so call this again after either is
 * replaced. If memory runs out, there are no rows. */
void trouble_find(struct trouble *trouble, const cJSON *status,
	bool (*passes)(const char *name, const char *filter), const char *filter);

void trouble_finish(struct trouble *trouble);

/* Prints two lines for each job in trouble: what is wrong, and how often the job is expected to succeed. */
void trouble_print(const struct trouble *trouble);

/* Adds to `advice` the commands that the user may want to run next: to see the job's runs, to acknowledge its trouble, or
 * to stop watching a job that no longer starts. All rows of `trouble` must have the same lock name. */
void trouble_advise(
	const struct trouble *trouble, struct advice *advice, const struct reasons *reasons);

#endif

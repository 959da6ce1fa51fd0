/* Finds and describes the watched jobs that have failed or are overdue, for `lokt why` and `lokt top`. */
#ifndef TOOLS_JOBS_TROUBLE_H
#define TOOLS_JOBS_TROUBLE_H

#include "client/view/view.h"
#include "rows.h"

struct advice;
struct mount;
struct reasons;

/* The rows of the watched jobs that have failed or are overdue, and the job records that the rows refer to. Initialize it
 * with zeros. */
struct trouble {
	struct records *records; /* jobs.json, or NULL if it could not be read; owned */
	struct job_rows rows;
};

/* Fills trouble::rows with the failed or overdue jobs for which passes(name, filter) is true. The lists `locks` and
 * `freezes` are from the status of the mount or of one lock. The rows point into them and trouble::records, so call this again
 * after one is replaced. If memory runs out, there are no rows. */
void trouble_find(struct trouble *trouble, const struct lock_view *locks,
	const struct freeze_view *freezes, bool (*passes)(const char *name, const char *filter),
	const char *filter);

void trouble_finish(struct trouble *trouble);

/* Prints two lines for each job in trouble: what is wrong, and how often the job is expected to succeed. */
void trouble_print(const struct trouble *trouble);

/* Adds to `advice` the commands that the user may want to run next: to see the job's runs, to acknowledge its trouble, or
 * to stop watching a job that no longer starts. All rows of `trouble` must have the same lock name. */
void trouble_advise(
	const struct trouble *trouble, struct advice *advice, const struct reasons *reasons);

#endif

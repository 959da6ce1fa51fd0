/* The jobs in trouble, for `lokt why` and `lokt top`. */
#ifndef TOOLS_JOBS_TROUBLE_H
#define TOOLS_JOBS_TROUBLE_H

#include "rows.h"

struct advice;
struct mount;
struct reasons;

/* The jobs in trouble, with the records that their rows point into. The struct must start as zeros. */
struct trouble {
	cJSON *records; /* jobs.json; owned; NULL if the daemon has none */
	struct job_rows rows;
};

/* Fills trouble::rows with the jobs in trouble for which passes(name, filter) is true. There are no rows if memory runs
 * out. `status` is that of the mount or of one name. After a change of `status` or trouble::records, call it again before
 * using the rows. */
void trouble_find(struct trouble *trouble, const cJSON *status,
	bool (*passes)(const char *name, const char *filter), const char *filter);

void trouble_finish(struct trouble *trouble);

/* Prints a sentence about each job in trouble, and below it a line with how often its watch expects a success. */
void trouble_print(const struct trouble *trouble);

/* Adds commands to `advice` for the jobs in trouble, which must all have the same name. The commands show the runs,
 * acknowledge the trouble, and end the watch of a job that no longer starts. */
void trouble_advise(const struct trouble *trouble, struct advice *advice,
	const struct reasons *reasons, const struct mount *mount);

#endif

/* The jobs in trouble, for `lokt why` and `lokt top`. */
#ifndef TOOLS_JOBS_TROUBLE_H
#define TOOLS_JOBS_TROUBLE_H

#include "rows.h"

struct advice;
struct mount;
struct reasons;

/* It begins as zeros. */
struct trouble {
	cJSON *records; /* jobs.json; owned; NULL if the daemon has none */
	struct job_rows rows;
};

/* Makes the rows of the jobs in trouble whose name `passes`, or none without memory. `status` is that of the mount or of one
 * name. Call it again before the rows are used after a change of `status` or of the records. */
void trouble_find(struct trouble *trouble, const cJSON *status,
	bool (*passes)(const char *name, const char *filter), const char *filter);

void trouble_finish(struct trouble *trouble);

/* Prints a sentence about each job, and its watch below that. */
void trouble_print(const struct trouble *trouble);

/* Adds the commands that show the runs of these jobs of one name, that acknowledge them, and that end the watch of one
 * that no longer starts. */
void trouble_advise(const struct trouble *trouble, struct advice *advice,
	const struct reasons *reasons, const struct mount *mount);

#endif

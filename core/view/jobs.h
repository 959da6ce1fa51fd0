/* Formats the job records for users, as JSON, as the rows of table.h and as metrics. Each job's health is computed for the time view::now. */
#ifndef CORE_VIEW_JOBS_H
#define CORE_VIEW_JOBS_H

#include "view.h"

/* Writes a JSON array of the job records that the file jobs/`name` shows. A NULL `name` writes the records of all
 * names. */
void view_jobs(const struct view *view, const char *name, struct text *text);

/* Writes each name that has a job record, followed by a NUL. */
void view_job_names(const struct view *view, struct text *text);

/* Sets `*uid` to the owner that `ls -l` shows for the file jobs/`name`: the user of the first job with that name.
 * Returns false if there is no such job. */
bool view_job_owner(const struct view *view, const char *name, uint32_t *uid);

/* Returns when the latest run in the file jobs/`name` ended, in ms since 1970, or 0 if none has. */
int64_t view_job_ended(const struct view *view, const char *name);

/* Writes the gauges of the watched jobs in Prometheus's text format. */
void view_job_metrics(const struct view *view, struct text *text);

#endif

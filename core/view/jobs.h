/* The records of jobs as users read them. Each has the verdict of state/health.h for view::now. */
#ifndef CORE_VIEW_JOBS_H
#define CORE_VIEW_JOBS_H

#include "view.h"

/* Writes a JSON array of the job records that the file jobs/`name` shows. A NULL `name` writes the records of all
 * names. */
void view_jobs(const struct view *view, const char *name, struct text *text);

/* Writes each name that has a record, ended by a NUL. */
void view_job_names(const struct view *view, struct text *text);

/* Stores the uid that `ls -l` shows for the file jobs/`name`, which is the user of its first job record. Returns false if
 * the file has no record. */
bool view_job_owner(const struct view *view, const char *name, uint32_t *uid);

/* Writes the gauges of the watched jobs in Prometheus's text format. */
void view_job_metrics(const struct view *view, struct text *text);

#endif

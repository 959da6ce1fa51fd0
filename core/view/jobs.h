/* The records of jobs as users read them. Each has the verdict of state/health.h for view::now. */
#ifndef CORE_VIEW_JOBS_H
#define CORE_VIEW_JOBS_H

#include "view.h"

/* Writes the records that a file in jobs/ names, or with NULL of all names, as an array. */
void view_jobs(const struct view *view, const char *name, struct text *text);

/* Writes each name that has a record, ended by a NUL. */
void view_job_names(const struct view *view, struct text *text);

/* Returns false if such a file has no record. Otherwise stores the user of its first one, for `ls -l`. */
bool view_job_owner(const struct view *view, const char *name, uint32_t *uid);

/* Writes the gauges of the watched jobs in Prometheus's text format. */
void view_job_metrics(const struct view *view, struct text *text);

#endif

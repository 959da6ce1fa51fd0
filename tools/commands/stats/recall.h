/* Summarizes the daemon's job records (jobs.json) for one name. `lokt last` falls back on them when the log no longer has
 * the answer. */
#ifndef TOOLS_STATS_RECALL_H
#define TOOLS_STATS_RECALL_H

#include <cjson/cJSON.h>

#include "run.h"

#define RECALL_ANYBODY (-1) /* the `uid` for recall_make() that selects the runs of all users */

/* What jobs.json knows about the runs of one name. Times are milliseconds since 1970, and 0 stands for none. */
struct recall {
	struct run last;    /* the run that ended last; its token is 0 if there is none */
	int64_t success_ms; /* when the last success ended */
	/* An upper bound for the end of the last run without an outcome; 0 if no such run is known since the last
	 * success. */
	int64_t untold_ms;
	/* The time from which on the records are complete, so that they miss no success. INT64_MAX if the name has no
	 * record. */
	int64_t whole_ms;
};

/* Fills in `recall` from the records of `name` in jobs.json: from the record of the user `uid`, or with RECALL_ANYBODY from
 * all. `cluster` is true on a cluster's mount, where the last run also gets its host. */
void recall_make(
	struct recall *recall, const cJSON *records, const char *name, int64_t uid, bool cluster);

/* Gives a run the outcome that a record of `name` has for its token, if there is one. */
void recall_outcome(struct run *run, const cJSON *records, const char *name);

#endif

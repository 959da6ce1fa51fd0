/* What the daemon's records know about the runs of one name. lokt last asks them where the log has lost its answer. */
#ifndef TOOLS_STATS_RECALL_H
#define TOOLS_STATS_RECALL_H

#include <cjson/cJSON.h>

#include "run.h"

#define RECALL_ANYBODY (-1) /* for the runs of all users */

/* Times are milliseconds since 1970, and 0 stands for none. */
struct recall {
	struct run last;    /* the run that ended last; its token is 0 if there is none */
	int64_t success_ms; /* when the last success ended */
	int64_t untold_ms;  /* no run without an outcome has ended after this */
	int64_t whole_ms;   /* the records lack no success after this; INT64_MAX without a record */
};

/* Sums up the records of `name` in jobs.json: that of the user `uid`, or all. `cluster`: a run has a host. */
void recall_make(
	struct recall *recall, const cJSON *records, const char *name, int64_t uid, bool cluster);

/* Gives a run the outcome that a record of `name` has for its token, if there is one. */
void recall_outcome(struct run *run, const cJSON *records, const char *name);

#endif

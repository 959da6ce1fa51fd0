/* Collects the rows of one lock's timeline for `lokt stats NAME`. Each row is a struct run: a recent or current hold,
 * wait, series of refusals, or freeze. */
#ifndef TOOLS_STATS_RECENT_RUNS_H
#define TOOLS_STATS_RECENT_RUNS_H

#include <stddef.h>

#include "client/view/run.h"

#define RECENT_RUNS_ENDED 16 /* most finished runs that the timeline keeps */
#define RECENT_RUNS_OPEN 8   /* the timeline shows up to this many holders and as many waiters */
/* Most rows of the timeline. The last 2 are for a freeze of this lock and a freeze of @all. */
#define RECENT_RUNS_SHOWN (RECENT_RUNS_ENDED + 2 * RECENT_RUNS_OPEN + 2)
/* The most runs that the timeline remembers while their end has not been read from the log. */
#define RECENT_RUNS_PENDING 512

struct recent_run {
	int64_t asked_ms; /* when the run's wait began, corrected for backward steps of the clock */
	/* The order in which the run was read; it breaks ties when runs are sorted by time. */
	uint64_t order;
	struct run run;
};

/* The runs that are collected for one lock's timeline. Initialize it with zeros. */
struct recent_runs {
	struct recent_run ended[RECENT_RUNS_ENDED]; /* ring buffer of the last finished runs */
	/* The runs whose end has not been read from the audit log, unsorted. */
	struct recent_run pending[RECENT_RUNS_PENDING];
	/* `nended` counts all runs ever added to `ended`, and `npending` the runs now in `pending`. */
	size_t nended, npending;
	/* How many of the newest entries in `ended` are refusals. A new refusal is merged into one of these entries if it
	 * has the same reason. */
	size_t refusals;
	uint64_t orders;
	/* The last timestamp read, and the sum of all backward steps of the wall clock seen in the timestamps. */
	int64_t latest_ms, stepped_ms;
	uint64_t holders, waiters; /* numbers of current holders and waiters, from status.json */

	/* The rows of the timeline, filled in by recent_runs_close(). */
	const struct recent_run *shown[RECENT_RUNS_SHOWN];
	size_t count;
	uint64_t omitted; /* holders and waiters that exceed RECENT_RUNS_OPEN and are not shown */
};

/* Adds a run from a log line or from status.json. Add all log lines first. `early` is true if the line is older than
 * --since. A run that ended before --since is dropped, but a run that only began before --since is kept. */
void recent_runs_add(struct recent_runs *recent, const struct run *run, bool early);

/* Fills `shown` with the runs to display, sorted by start time. Skips a run that began before `since_ms` and has no
 * logged end, unless status.json shows that the run continues. */
void recent_runs_close(struct recent_runs *recent, int64_t since_ms);

#endif

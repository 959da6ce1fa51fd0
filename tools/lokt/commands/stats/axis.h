/* Maps times to screen columns for the timeline of `lokt stats NAME`. An idle period between two runs gets at most one
 * column. Otherwise each run of a nightly job would shrink to a dot. */
#ifndef TOOLS_STATS_AXIS_H
#define TOOLS_STATS_AXIS_H

#include "recent_runs.h"

struct axis {
	struct span {
		int64_t from_ms, to_ms;
	} spans[2 * RECENT_RUNS_SHOWN]; /* the periods with a run, sorted and not overlapping */
	size_t count;
	int64_t unit_ms; /* the time that one column stands for */
	bool shortened;  /* true if an idle period was cut down to one column */
};

/* Returns the period from the start of a run's wait to the end of the run's hold. */
struct span axis_span(const struct run *run);

/* Chooses the finest scale at which `recent->shown` fits into `columns`. `recent->shown` must not be empty. */
void axis_fit(struct axis *axis, const struct recent_runs *recent, int columns);

/* Returns the timeline's screen column for the time `ms`, counting from 0. `ms` must lie within one of axis::spans. */
int axis_column(const struct axis *axis, int64_t ms);

#endif

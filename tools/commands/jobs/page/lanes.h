/* Sorts the runs of the log into a lane for each name of the board. A lane has a fixed number of columns, and a column keeps
 * each kind of mark that fell into it. So memory does not grow with the log, and no success hides a failure. */
#ifndef TOOLS_PAGE_LANES_H
#define TOOLS_PAGE_LANES_H

#include "commands/jobs/rows.h"
#include "commands/stats/stats_query.h"

#define LANE_COLUMNS 720 /* about a pixel each; page.html has this number too */
#define LANE_RECENT 3    /* successes that tell how long a job takes now */

enum mark {
	MARK_FROZEN,
	MARK_HELD,
	MARK_UNTOLD,
	MARK_OK,
	MARK_FAILED,
	MARK_WAIT,
	MARK_REFUSED,
	MARKS
};

/* The holder of one run. */
struct runner {
	uint64_t token; /* 0: there is none */
	int64_t uid;
	char owner[OWNER_MAX + 1];
	char group[SPEC_MAX + 1]; /* "a+b", or "" if it held one name */
};

struct lane {
	const char *name;

	/* Within the timeline. */
	uint8_t marks[LANE_COLUMNS];       /* a bit for each enum mark */
	uint32_t longest_ms[LANE_COLUMNS]; /* of the column's runs with MARK_OK or MARK_UNTOLD */
	uint64_t counts[MARKS];
	struct runner blocker; /* caused the longest wait, or else the last refusal */
	int64_t blocked_ms;    /* that wait; 0 for a refusal */

	/* Of the whole log. */
	struct histogram successes;     /* their durations */
	int64_t recent_ms[LANE_RECENT]; /* those of the last ones, as a ring */
	struct runner holder, leaver;   /* the last grant until it ends; the last hold that ended */
	int64_t left_ms;                /* when that ended */
};

struct lanes {
	int64_t from_ms, to_ms; /* the timeline, since 1970 */
	bool starts_with_log; /* the timeline of a new mount begins later, with the log's first line */
	struct lane *all;     /* in the order of their names */
	size_t count;
	struct stats_query query; /* has the log's coverage */
};

/* Fills in lanes that have only their first three members set. `rows` is not empty. Returns 0 or an errno.
 * The lanes last until the process ends. */
int lanes_read(struct lanes *lanes, const struct mount *mount, const struct job_rows *rows);

/* Returns the lane of a name, or NULL. */
struct lane *lanes_find(const struct lanes *lanes, const char *name);

/* Returns true if a job has become slower. Sets the median of its last successes, and that of all. */
bool lane_is_slower(const struct lane *lane, int64_t *now_ms, int64_t *usual_ms);

#endif

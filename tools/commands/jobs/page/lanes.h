/* Sorts the runs of the log into a lane for each name of the board. A lane has a fixed number of columns, and a column keeps
 * each kind of mark that fell into it. So memory does not grow with the log, and no success hides a failure. */
#ifndef TOOLS_PAGE_LANES_H
#define TOOLS_PAGE_LANES_H

#include "commands/jobs/rows.h"
#include "commands/stats/stats_query.h"

/* The number of columns in a lane of the timeline, each about a pixel wide. page.html has this number too. */
#define LANE_COLUMNS 720
/* The number of a job's latest successes from which its current duration is estimated. */
#define LANE_RECENT 3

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
	uint64_t token; /* the token of the run's grant; 0: there is no such run */
	int64_t uid;
	char owner[OWNER_MAX + 1];
	char group[SPEC_MAX + 1]; /* the group of locks that the run held, "a+b"; "" for one name */
};

struct lane {
	const char *name;

	/* The members up to `blocked_ms` cover only the period of the timeline. */
	/* For each column, the kinds of mark that fell into it: a bit for each enum mark. */
	uint8_t marks[LANE_COLUMNS];
	/* For each column, the duration of its longest run with MARK_OK or MARK_UNTOLD. */
	uint32_t longest_ms[LANE_COLUMNS];
	uint64_t counts[MARKS];
	/* The holder that caused the longest wait at this name, or else the last refusal. */
	struct runner blocker;
	/* How long the wait that `blocker` caused was; 0 if it caused a refusal. */
	int64_t blocked_ms;

	/* The remaining members cover the whole log, not only the period of the timeline. */
	struct histogram successes;     /* the durations of all successful runs */
	int64_t recent_ms[LANE_RECENT]; /* the durations of the latest successes, as a ring */
	/* `holder` is the run that was granted last, until its hold ends. `leaver` is the run whose hold ended last. */
	struct runner holder, leaver;
	int64_t left_ms; /* when the hold of `leaver` ended, in ms since 1970 */
};

struct lanes {
	int64_t from_ms, to_ms; /* the timeline's start and end, in ms since 1970 */
	/* True if `from_ms` is to move forward to the log's first line, when the mount is younger than the timeline. */
	bool starts_with_log;
	struct lane *all; /* a lane for each lock name, sorted by name */
	size_t count;
	struct stats_query query; /* the query that has read the log; it has the log's coverage */
};

/* Reads the log, and builds a lane for each name in `rows`, which must not be empty. The caller sets from_ms, to_ms and
 * starts_with_log, and zeroes the rest of `lanes`. Returns 0 or an errno. The lanes last until the process ends. */
int lanes_read(struct lanes *lanes, const struct mount *mount, const struct job_rows *rows);

/* Returns the lane of a name, or NULL. */
struct lane *lanes_find(const struct lanes *lanes, const char *name);

/* Returns true if a job has become slower. It then has set `*now_ms` to the median duration of the latest successes, and
 * `*usual_ms` to the median of all successes. */
bool lane_is_slower(const struct lane *lane, int64_t *now_ms, int64_t *usual_ms);

#endif

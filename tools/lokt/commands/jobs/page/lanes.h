/* Reads the audit log into the web page's timeline, which has a lane for each lock name. A lane is divided into a fixed
 * number of columns, so memory does not grow with the log. Each column records every kind of event in its period, so a
 * success never hides a failure. */
#ifndef TOOLS_PAGE_LANES_H
#define TOOLS_PAGE_LANES_H

#include "commands/jobs/rows.h"
#include "commands/stats/stats_query.h"

/* The number of columns into which the web page's timeline is divided, each about a pixel wide. page.html has this number
 * too. */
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

/* Who held the lock during one run of a job. */
struct runner {
	uint64_t token; /* the token of the run's hold; 0 if this struct describes no run */
	int64_t uid;
	char owner[OWNER_MAX + 1];
	/* If the run held a group of locks, their names, such as "a+b"; otherwise "". */
	char group[SPEC_MAX + 1];
};

struct lane {
	const char *name;

	/* The members from here to `blocked_ms` describe only the period that the timeline shows. */
	/* For each column of the timeline, the kinds of event that happened in its period: one bit for each enum mark. */
	uint8_t marks[LANE_COLUMNS];
	/* For each column of the timeline, the duration of the longest run there that ended without failing. */
	uint32_t longest_ms[LANE_COLUMNS];
	uint64_t counts[MARKS];
	/* The holder of this lock who caused the longest wait. If no wait lasted a second, the holder who caused the last
	 * refusal. */
	struct runner blocker;
	/* The length of the longest wait, which `blocker` caused. 0 if `blocker` only caused a refusal. */
	int64_t blocked_ms;

	/* The members from here on describe the whole audit log, not only the period that the timeline shows. */
	struct histogram successes; /* the durations of all successful runs */
	/* A ring buffer with the durations of the latest successful runs. */
	int64_t recent_ms[LANE_RECENT];
	/* These change while the log is read. `holder` is the run that was last granted the lock, until its hold ends.
	 * `leaver` is the run whose hold ended last. */
	struct runner holder, leaver;
	int64_t left_ms; /* when the lock's most recent hold ended, in ms since 1970 */
};

struct lanes {
	int64_t from_ms, to_ms; /* the timeline's start and end, in ms since 1970 */
	/* True if the timeline should not begin before the mount's first log line. lanes_read() then raises `from_ms` if
	 * needed. */
	bool starts_with_log;
	struct lane *all; /* a lane for each lock name, sorted by name */
	size_t count;
	/* The query with which the audit log was read; it knows which period the log covers. */
	struct stats_query query;
};

/* Reads the audit log, and builds the timeline's lane for each lock name in `rows`, which must not be empty. The caller
 * must zero `lanes`, and then set from_ms, to_ms and starts_with_log. Returns 0 or an errno. The lanes are never
 * freed. */
int lanes_read(struct lanes *lanes, const struct mount *mount, const struct job_rows *rows);

/* Returns the timeline's lane for the lock `name`, or NULL. */
struct lane *lanes_find(const struct lanes *lanes, const char *name);

/* Returns true if a job's latest successful runs took much longer than usual. `*now_ms` is then their median duration,
 * and `*usual_ms` is the median of all its successful runs. */
bool lane_is_slower(const struct lane *lane, int64_t *now_ms, int64_t *usual_ms);

#endif

/* Gathers the data that lokt stats reports. Start reading the command here.
 *
 * The log records past runs, but does not list waiters, and may no longer reach back to the grant of an old hold. So
 * the current holders and waiters come from status.json. The query reads status.json first, which names the log's last
 * line. The query then reads the log only up to that line, so both sources describe the same moment.
 *
 * If the question is about recent runs, trial passes over ever longer ends of the log find one that has all the lines needed.
 * Only that end is then counted. */
#ifndef TOOLS_STATS_QUERY_H
#define TOOLS_STATS_QUERY_H

#include "client/mount/target.h"
#include "recent_runs.h"
#include "tally.h"

/* A callback that receives a hold, a wait or another event at the lock `name`. For a group of locks (a+b) it is called
 * once for each lock. */
typedef void present_visit(const char *name, const struct run *run, void *data);

/* Describes the part of the audit log that was read: which period it covers, and whether it has gaps. Times are milliseconds since 1970, or 0 if the
 * log is empty. */
struct coverage {
	uint64_t first_seq, last_seq;
	uint64_t gaps;
	/* The time of the audit log's first line, and the time since which the log has no gap. */
	int64_t first_ms, complete_ms;
	/* When the audit log last reported that it had lost lines, through damage or a restore from a backup, or 0.
	 * jobs.json may also lack runs from before that time. */
	int64_t loss_ms;
	/* True if the audit log, as read so far, ends in a gap: its last line is unreadable, or lines are missing at its
	 * end. */
	bool broken;
};

struct stats_query {
	/* The caller sets the members from here to `data`, as the input of the query. */
	struct target target; /* the lock to report on; an empty name means all locks */
	int64_t since_ms;     /* --since, in ms since 1970; 0 means the whole history */
	/* An optional callback. If it is set, the query counts nothing, and passes the events of all locks to the
	 * callback instead: first those in the audit log, then those in status.json. */
	present_visit *see;
	/* An optional callback. If it is set, `see` also gets the events of each trial pass. This callback then forgets them,
	 * and returns true if they were enough. */
	bool (*suffices)(void *data);
	void *data;

	/* The members from here on are the output, which stats_query_run() sets. */
	int64_t now_ms;
	struct coverage coverage;
	struct tally tally;
	/* The lock's latest runs, for its timeline. It is filled in only if `target` names one lock. */
	struct recent_runs recent;
	/* That lock's longest wait, however it ended, and even if it has not. Its waited_ms is 0 if nobody waited. */
	struct run longest_wait;
};

/* Reads status.json and the log, and fills in the query's output members, which must start as zeros. Returns 0 or an
 * errno. In both cases the caller must call tally_finish(). */
int stats_query_run(struct stats_query *query);

#endif

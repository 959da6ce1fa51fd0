/* Gathers the data that lokt stats reports. Start reading the command here.
 *
 * The log records past runs, but does not list waiters, and may no longer reach back to the grant of an old hold. So
 * the current holders and waiters come from status.json. The query reads status.json first, which names the log's last
 * line. The query then reads the log only up to that line, so both sources describe the same moment. */
#ifndef TOOLS_STATS_QUERY_H
#define TOOLS_STATS_QUERY_H

#include "client/target.h"
#include "present.h"
#include "recent_runs.h"
#include "tally.h"

/* The part of the history that the log covers. Times are milliseconds since 1970, or 0 if the log is empty. */
struct coverage {
	uint64_t first_seq, last_seq;
	uint64_t gaps;
	/* Times of the first line, and of the first line after the last gap. */
	int64_t first_ms, complete_ms;
	/* The time of the last log line that reports damage or a restore, or 0. Such a loss affects the records in
	 * jobs.json too. */
	int64_t loss_ms;
	/* True if the log's last line so far was unreadable or is missing. Any next line then counts as following a gap. */
	bool broken;
};

struct stats_query {
	/* Input, set by the caller. */
	struct target target; /* the lock to report on; an empty name means all locks */
	int64_t since_ms;     /* --since, in ms since 1970; 0 means the whole history */
	/* If set, `see` gets each run of each name, in the order of the log and then from the status. Nothing is counted. */
	present_visit *see;
	void *data;

	/* Output, set by stats_query_run(). */
	int64_t now_ms;
	struct coverage coverage;
	struct tally tally;
	/* The lock's latest runs, for its timeline. It is filled in only if `target` names one lock. */
	struct recent_runs recent;
};

/* Reads status.json and the log, and fills in the query's output members, which must start as zeros. Returns 0 or an
 * errno. In both cases the caller must call tally_finish(). */
int stats_query_run(struct stats_query *query);

#endif

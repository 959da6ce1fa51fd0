/* Counts grants, refusals and durations, in one row for each lock name. A run is one hold, wait, refusal or freeze.
 *
 * A log can have a new name in every line, so the number of rows is limited. When the table is full, tally_add() drops
 * half of the rows, those with the least waiting time. The counts are then incomplete, so the caller must call
 * tally_restart() and read the log again. */
#ifndef TOOLS_STATS_TALLY_H
#define TOOLS_STATS_TALLY_H

#include <stddef.h>

#include "core/base/tree.h"
#include "run.h"
#include "histogram.h"

#define TALLY_ROWS 10000
#define TALLY_REASONS 11

/* The reasons for which a request can be refused: the values of `reason` in the log, and "cooldown". */
extern const char *const tally_reasons[TALLY_REASONS];

struct figures {
	uint64_t grants, refusals;
	/* The number of runs for which run_failed() is true, and how many of those lost their hold (run::lost). */
	uint64_t failed, lost;
	uint64_t refused[TALLY_REASONS]; /* refusals by reason, in the order of tally_reasons */
	uint64_t ended[RUN_ENDS];
	struct histogram wait, hold;
	/* The durations of all waits. Unlike `wait`, it includes the waits that timed out. */
	struct histogram all_waits;
	/* The run that was granted before `last`. It becomes `last` again if that grant is given back. */
	struct run before;
	struct run last; /* the most recently granted run; its token is 0 if there is none */
};

struct tally_row {
	struct tree_node by_name;
	struct figures figures;
	char name[];
};

struct tally {
	struct tree index;
	struct tally_row *rows[TALLY_ROWS]; /* each row is freed by tally_finish() */
	size_t count;
	struct figures others; /* sum over all names without a row; used after tally_restart() */
	bool overflowed;       /* the table was full, and rows were dropped */
	bool fixed;            /* set by tally_restart(): no row is added or dropped */
	bool failed;           /* an allocation failed */
};

/* Initializes a tally. The struct must be zeroed first. */
void tally_init(struct tally *tally);

/* Frees the rows. */
void tally_finish(struct tally *tally);

/* Counts a run, from a log line or from status.json, in the row of the lock `name`. Ignores freezes. */
void tally_add(struct tally *tally, const char *name, const struct run *run);

/* Resets the counts for a second pass over the log. The set of rows stays fixed from now on. */
void tally_restart(struct tally *tally);

/* Sorts the rows by total waiting time, the longest first. Ties go by refusals, failures, grants and name. */
void tally_sort(struct tally *tally);

#endif

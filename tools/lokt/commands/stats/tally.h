/* Counts grants, refusals and durations for `lokt stats`, in a table with one row for each lock.
 *
 * A log can have a new name in every line, so the number of rows is limited. When the table is full, tally_add() drops
 * the half of the rows with the least waiting time. The counts are then incomplete, so the caller must call
 * tally_restart() and read the log again. */
#ifndef TOOLS_STATS_TALLY_H
#define TOOLS_STATS_TALLY_H

#include <stddef.h>

#include "core/base/tree.h"
#include "client/view/run.h"
#include "histogram.h"

#define TALLY_ROWS 10000
#define TALLY_REASONS 11

/* The reasons for which a request can be refused: the values of `reason` in the log, and "cooldown". */
extern const char *const tally_reasons[TALLY_REASONS];

struct figures {
	uint64_t grants, refusals;
	/* The number of failed runs, and how many of those failed by losing their lock. */
	uint64_t failed, lost;
	uint64_t refused[TALLY_REASONS]; /* refusals by reason, in the order of tally_reasons */
	uint64_t ended[RUN_ENDS];
	struct histogram wait, hold;
	/* The durations of all waits. Unlike `wait`, it includes the waits that timed out. */
	struct histogram all_waits;
	/* The run that was granted before `last`. It becomes `last` again if the newer grant is undone (run::returned). */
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
	/* The sum over the locks that have no row because the table was full. */
	struct figures others;
	bool overflowed; /* the table was full, and rows were dropped */
	bool fixed;      /* true after tally_restart(), when no row may be added or dropped */
	bool failed;     /* an allocation failed */
};

/* Initializes a tally. The struct must be zeroed first. */
void tally_init(struct tally *tally);

/* Frees the tally's rows. */
void tally_finish(struct tally *tally);

/* Counts a hold, a wait or a refusal in the row of the lock `name`. Ignores a freeze. */
void tally_add(struct tally *tally, const char *name, const struct run *run);

/* Resets the counts for a second pass over the audit log. From now on, no row is added or dropped. */
void tally_restart(struct tally *tally);

/* Sorts the rows by total waiting time, the longest first. Ties go by refusals, failures, grants and name. */
void tally_sort(struct tally *tally);

#endif

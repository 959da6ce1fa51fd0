/* The story of one lock, for its timeline: its last runs, refusals and freezes, and its present holders and waiters. */
#ifndef TOOLS_STATS_STORY_H
#define TOOLS_STATS_STORY_H

#include <stddef.h>

#include "run.h"

#define STORY_ENDED 16                                 /* entries that have ended */
#define STORY_OPEN 8                                   /* holders, and as many waiters */
#define STORY_SHOWN (STORY_ENDED + 2 * STORY_OPEN + 2) /* with two freezes: its own, and @all */
#define STORY_PENDING 512 /* grants whose wait is remembered until their end is read */

struct story_entry {
	int64_t asked_ms; /* when it began, by a clock that is never set back */
	uint64_t order;   /* in which it was read */
	struct run run;
};

/* All zeros is an empty one. */
struct story {
	struct story_entry ended[STORY_ENDED];     /* a ring */
	struct story_entry pending[STORY_PENDING]; /* in no order */
	size_t nended, npending;                   /* `nended` counts all that ever were there */
	size_t refusals; /* the last entries of `ended` that a further refusal may join */
	uint64_t orders;
	int64_t latest_ms, stepped_ms; /* the newest time read, and the sum of the steps back */
	uint64_t holders, waiters;     /* that the status has reported */

	/* Set by story_close(). */
	const struct story_entry *shown[STORY_SHOWN];
	size_t count;
	uint64_t omitted; /* holders and waiters beyond STORY_OPEN */
};

/* Adds what a line of the log or the status says. With `early` the line is older than --since: it may begin an entry
 * that ends later, but leaves none by itself. The status must come last. */
void story_add(struct story *story, const struct run *run, bool early);

/* Puts the entries into `shown`, in the order in which they began. Leaves out those without an end that began before
 * `since_ms`, unless the status has them. */
void story_close(struct story *story, int64_t since_ms);

#endif

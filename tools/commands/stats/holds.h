/* Tracks the holds whose end has not been read from the log yet. That is needed because a line of the log does not repeat
 * what earlier lines have said about its hold. */
#ifndef TOOLS_STATS_HOLDS_H
#define TOOLS_STATS_HOLDS_H

#include "run.h"

/* The set of holds whose end has not been read from the log yet. Initialize it with zeros. */
struct holds {
	void *tree; /* the root of a tsearch(3) tree of the holds, ordered by token */
};

/* Notes a run from the log or the status, and adds what is known of its hold: run::lost, run::counted, run::lingered and an
 * early outcome. Returns false if there is no memory. */
bool holds_note(struct holds *holds, struct run *run);

void holds_finish(struct holds *holds);

#endif

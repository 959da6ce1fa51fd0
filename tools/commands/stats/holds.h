/* The holds whose end has not been read. A line of the log does not repeat what earlier lines have said about its hold. */
#ifndef TOOLS_STATS_HOLDS_H
#define TOOLS_STATS_HOLDS_H

#include "run.h"

/* Initialize it with zeros. */
struct holds {
	void *tree; /* for tsearch(3) */
};

/* Notes a run from the log or the status, and adds what is known of its hold: run::lost, run::counted, run::lingered and an
 * early outcome. Returns false if there is no memory. */
bool holds_note(struct holds *holds, struct run *run);

void holds_finish(struct holds *holds);

#endif

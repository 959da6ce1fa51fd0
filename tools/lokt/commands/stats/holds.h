/* Remembers each hold from its grant to its end, while the audit log is read. The line that ends a hold does not repeat
 * what the earlier lines said about that hold. If a locked file is renamed, its grant has the old path, and its end the new. */
#ifndef TOOLS_STATS_HOLDS_H
#define TOOLS_STATS_HOLDS_H

#include "run.h"

/* The set of holds whose end has not been read from the log yet. Initialize it with zeros. */
struct holds {
	void *tree; /* the root of a tsearch(3) tree of the holds, ordered by token */
};

/* Remembers a hold when `run` is its grant or reports its exit code. When `run` is the end or the current status of a
 * hold, adds what was remembered, such as that exit code, to `run`. Returns false if there is no memory. */
bool holds_note(struct holds *holds, struct run *run);

void holds_finish(struct holds *holds);

#endif

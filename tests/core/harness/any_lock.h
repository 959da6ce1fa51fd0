/* Generates random flock(2) and fcntl(2) operations for tests of the engine. */
#ifndef TESTS_CORE_ANY_LOCK_H
#define TESTS_CORE_ANY_LOCK_H

#include "story.h"

/* Random byte-range locks begin within the first ANY_BYTES bytes of a file. A range that includes the last of these bytes
 * extends to the largest offset. */
#define ANY_BYTES 6

/* Does one random operation on a file or its lock: lock, unlock, close, interrupt, break, freeze, or a change of its
 * path. Sends at most one event to the engine. */
void locks_any(struct world *w, uint64_t seed);

#endif

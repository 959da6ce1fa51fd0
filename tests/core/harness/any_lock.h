/* Generates random flock(2) and fcntl(2) operations for tests of the engine. */
#ifndef TESTS_CORE_ANY_LOCK_H
#define TESTS_CORE_ANY_LOCK_H

#include "story.h"

/* No range begins after these bytes, and the last of them goes with all the rest. */
#define ANY_BYTES 6

/* Locks, unlocks, closes, interrupts, breaks, freezes or renames, as `seed` decides. Makes at most one step. */
void locks_any(struct world *w, uint64_t seed);

#endif

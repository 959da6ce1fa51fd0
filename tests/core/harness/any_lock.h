/* Random locks on files. */
#ifndef TESTS_CORE_ANY_LOCK_H
#define TESTS_CORE_ANY_LOCK_H

#include "story.h"

/* Locks, unlocks, closes, interrupts, breaks, freezes or renames, as `seed` decides. Makes at most one step. */
void locks_any(struct world *w, uint64_t seed);

#endif

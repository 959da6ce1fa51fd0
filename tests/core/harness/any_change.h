/* Generates random changes to the files in run/ and files/ for tests of the engine. Most of the changes are valid. */
#ifndef TESTS_CORE_ANY_CHANGE_H
#define TESTS_CORE_ANY_CHANGE_H

#include "core/state/event.h"

struct world;

/* Fills `change` with a random change to the files of `engine`, and returns the kind of change. The caller sends
 * RECORD_WRITE to the engine as an EVENT_WRITE, and any other kind as an EVENT_CHANGE. */
enum record_kind any_change(const struct engine *engine, uint64_t *seed, struct change *change);

/* Has the user `who` ask the engine for a random change to the files in run/ or files/. */
void changes_any(struct world *world, const char *who, uint64_t seed);

#endif

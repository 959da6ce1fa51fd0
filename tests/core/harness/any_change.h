/* Generates random changes to the files in run/ and files/ for tests of the engine. Most of the changes are valid. */
#ifndef TESTS_CORE_ANY_CHANGE_H
#define TESTS_CORE_ANY_CHANGE_H

#include "core/state/event.h"

struct world;

/* Fills in a random change for this engine. Returns its kind: RECORD_WRITE is for an EVENT_WRITE, the others are for an
 * EVENT_CHANGE. */
enum record_kind any_change(const struct engine *engine, uint64_t *seed, struct change *change);

/* Lets a user in a story request a random change. */
void changes_any(struct world *world, const char *who, uint64_t seed);

#endif

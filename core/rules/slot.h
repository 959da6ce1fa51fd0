/* Slots: each holder of a name with `slots=N` has a number of its own there, from 0 to N - 1. */
#ifndef CORE_SLOT_H
#define CORE_SLOT_H

#include <stdbool.h>
#include <stdint.h>

struct claim;
struct engine;
struct record;

/* Gives a claim that is about to be granted the lowest free number at each of its names. Claims without slots get none, and
 * neither do those under version 1 of the rules. */
void slots_assign(const struct engine *engine, struct claim *claim);

/* Returns the number that a grant of this name would get now. In a full pool that is its size. */
uint32_t slot_next(const struct engine *engine, const char *name);

/* Gives a claim the numbers in its record. Returns false if they are out of range or taken. */
bool slots_restore(struct claim *claim, const struct record *record);

#endif

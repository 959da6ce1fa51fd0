/* Assigns slot numbers, from 0 to N - 1, to the holders of a lock with `slots=N`. A holder gets one slot, or as many as
 * its option `take` asks for. */
#ifndef CORE_SLOT_H
#define CORE_SLOT_H

#include <stdbool.h>
#include <stdint.h>

struct claim;
struct engine;
struct record;

/* Gives a claim that is about to be granted the lowest free numbers at each of its names. Claims without slots get none, and
 * neither do those under version 1 of the rules or those that slot_list_length() has no room for. */
void slots_assign(const struct engine *engine, struct claim *claim);

/* Finds the `take` numbers that a grant of this name would get now. If too few are free, they go on beyond the pool's size. */
void slots_next(const struct engine *engine, const char *name, uint32_t take, uint32_t *numbers);

/* Gives a claim the numbers in its record. Returns false if they are out of range, out of order or taken. */
bool slots_restore(struct claim *claim, const struct record *record);

#endif

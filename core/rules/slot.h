/* Assigns slot numbers, from 0 to N - 1, to the holders of a lock with `slots=N`. A holder gets one slot, or as many as
 * its option `take` asks for. */
#ifndef CORE_SLOT_H
#define CORE_SLOT_H

#include <stdbool.h>
#include <stdint.h>

struct claim;
struct engine;
struct record;

/* Gives a claim that is about to be granted the lowest free slot numbers in each of its pools. A claim gets no numbers
 * if it is not for a pool, if it would need more than SLOT_LIST_MAX, or under rules version 1. */
void slots_assign(const struct engine *engine, struct claim *claim);

/* Stores in `numbers` the `take` slot numbers that a grant of the pool `name` would get now. If too few slots are free,
 * the last numbers lie beyond the pool's size. */
void slots_next(const struct engine *engine, const char *name, uint32_t take, uint32_t *numbers);

/* Gives a restored hold the slot numbers in its log record. Returns false if they are out of range, out of order or
 * already taken. */
bool slots_restore(struct claim *claim, const struct record *record);

#endif

/* The protocol in two phases: tiles are claimed one by one, painted at the same time, and committed
 * one by one. */
#ifndef MOSAIC_PAINT_TWOPHASE_H
#define MOSAIC_PAINT_TWOPHASE_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

struct mosaic;
struct worker;

/* Writes the name of the lock of tile `i`. */
void twophase_tile_name(char out[NAME_MAX], const struct mosaic *mosaic, uint64_t i);

/* Returns true if `name` is the lock of the claims, or that of a tile. */
bool twophase_uses(const struct mosaic *mosaic, const char *name);

/* Claims a tile, paints it and commits it; when all are claimed, waits for one to be done, or takes
 * over what a dead worker has left. `*complete`: all are committed. Returns as single_turn(). */
int twophase_turn(struct worker *worker, bool *complete);

#endif

/* Computes the mosaic's picture, a brass padlock on a gradient. It uses only integers, so every machine gets the same
 * colours. Verifying a saved run recomputes the colours, so a changed drawing needs a new value for `picture` in
 * mosaic.state.json. */
#ifndef MOSAIC_PADLOCK_H
#define MOSAIC_PADLOCK_H

#include <stdint.h>

/* Sets `rgb` to the colour of one tile in a picture of `gx` by `gy` tiles. `place` is y * gx + x, and `random` selects
 * the background gradient. No tile is black. */
void padlock_colour(uint8_t rgb[3], int gx, int gy, int place, uint64_t random);

#endif

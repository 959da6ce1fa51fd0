/* Computes the mosaic's picture, a brass padlock on a gradient. It uses only integers, so every machine gets the same
 * colours. Verifying a saved run recomputes the colours, so a changed drawing needs a new value for `picture` in
 * mosaic.state.json. */
#ifndef MOSAIC_PADLOCK_H
#define MOSAIC_PADLOCK_H

#include <stdint.h>

/* Computes the colour of the tile at `place`, y * gx + x. The bits of `random` choose the gradient. No tile is black. */
void padlock_colour(uint8_t rgb[3], int gx, int gy, int place, uint64_t random);

#endif

/* The colour of a tile: a function of its place and the seed, by integers alone. */
#ifndef MOSAIC_COLOUR_H
#define MOSAIC_COLOUR_H

#include <stddef.h>
#include <stdint.h>

struct mosaic;

/* Steele, Lea, Flood: Fast splittable pseudorandom number generators (2014). */
uint64_t splitmix64(uint64_t x);

/* Computes the colour of tile `i`, which must exist, as red, green, blue. */
void colour_of(uint8_t rgb[3], const struct mosaic *mosaic, uint64_t i);

/* Returns the colour that stands for the host with this index on the screen. */
const uint8_t *colour_of_host(size_t index);

#endif

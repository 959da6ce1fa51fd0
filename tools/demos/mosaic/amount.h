/* Formats counts and waits for the mosaic's screen and summary. Each result lasts until str_release(). */
#ifndef MOSAIC_AMOUNT_H
#define MOSAIC_AMOUNT_H

#include <stdint.h>

/* Returns a count with commas between its thousands: "10,917". */
const char *amount_text(uint64_t count);

/* Returns a count and its noun, which gets an "s" in the plural: "1 tile", "2,304 tiles". */
const char *amount_of(uint64_t count, const char *noun);

/* Returns the length of a wait of `us` microseconds: "0.4 ms", "120 ms", "1.9 s". */
const char *amount_waited(uint64_t us);

#endif

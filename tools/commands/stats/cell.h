/* Formats and prints short ASCII texts for the narrow columns of `lokt stats`. */
#ifndef TOOLS_STATS_CELL_H
#define TOOLS_STATS_CELL_H

#include <stdint.h>

#include "run.h"

#define CELL_TEXT 32 /* room for cell_duration() */

/* Writes a duration in four characters, rounded down: "12ms", "0.3s", "41s", "1.5h", "3d". A negative one is "-". */
void cell_duration(char out[CELL_TEXT], int64_t ms);

/* Prints a clean text in exactly `width` columns. A '~' marks where it is cut. */
void cell_print(const char *text, int width);

/* Prints a clean text about how `run` ended, in at most `width` columns, and ends the line. A failure is red on a terminal. */
void cell_print_last(const char *text, int width, const struct run *run);

#endif

/* Formats and prints short texts for the narrow columns of `lokt stats`. */
#ifndef TOOLS_STATS_CELL_H
#define TOOLS_STATS_CELL_H

#include <stdint.h>

#include "client/view/run.h"

#define CELL_TEXT 32 /* the buffer size for cell_duration() */

/* Formats a duration in at most four characters, rounded down: "12ms", "0.3s", "41s", "2.5h", "3.0d". Writes "-" if `ms`
 * is negative. */
void cell_duration(char out[CELL_TEXT], int64_t ms);

/* Prints `text`, padded or cut to exactly `width` columns. A '~' marks a cut. The text must be safe to print. */
void cell_print(const char *text, int width);

/* Prints `text` as the last cell of a line, cut to `width` columns, and then a newline. On a terminal the text is red if
 * `run` has failed. The text must be safe to print. */
void cell_print_last(const char *text, int width, const struct run *run);

#endif

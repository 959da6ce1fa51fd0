/* Picks the last lines from a piece of a job's output. It makes no system call. */
#ifndef TOOLS_LAST_LINES_H
#define TOOLS_LAST_LINES_H

#include <stddef.h>

#include "client/kept.h"

/* Writes the last lines of `data` that are not empty, as a terminal would leave them, without colours. It leaves out the
 * messages of skipped starts of `names`. */
void last_lines_pick(char out[KEPT_TEXT], const char *data, size_t len, const char *names);

#endif

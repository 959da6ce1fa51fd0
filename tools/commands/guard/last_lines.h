/* Picks the last lines from a piece of a job's output. It makes no system call. */
#ifndef TOOLS_LAST_LINES_H
#define TOOLS_LAST_LINES_H

#include <stddef.h>

#include "client/kept.h"

/* Copies the last non-empty lines of a job's output `data` to `out`, as a terminal would show them, without colours. It
 * leaves out messages such as "lokt: a is held by …", which a refused guard of the locks `names` wrote to the same file. */
void last_lines_pick(char out[KEPT_TEXT], const char *data, size_t len, const char *names);

#endif

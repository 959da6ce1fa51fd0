/* Picks the last lines from a buffer with a job's output. This file makes no system calls. */
#ifndef TOOLS_LAST_LINES_H
#define TOOLS_LAST_LINES_H

#include <stddef.h>

#include "client/saved_stderr.h"

/* Copies the last non-empty lines of a job's output `data` to `out`, as a terminal would show them, but without colours.
 * It leaves out refusals of the locks `names`, such as "lokt: a is held by …", which another guard wrote to the same
 * file. */
void last_lines_pick(char out[SAVED_STDERR_TEXT], const char *data, size_t len, const char *names);

#endif

/* Prints the time axis of the web page's timeline. */
#ifndef TOOLS_PAGE_TICKS_H
#define TOOLS_PAGE_TICKS_H

#include <stdint.h>

#include "markup.h"

/* Prints up to eight ticks on the time axis, at round local times. `part` names the HTML template for one tick. `from_ms`
 * and `to_ms` are the ends of the axis, in ms since 1970. */
void ticks_put(struct markup *markup, const char *part, int64_t from_ms, int64_t to_ms);

#endif

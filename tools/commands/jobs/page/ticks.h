/* The time axis of the page's timeline. */
#ifndef TOOLS_PAGE_TICKS_H
#define TOOLS_PAGE_TICKS_H

#include <stdint.h>

#include "markup.h"

/* Prints the ticks of the time axis: the template `part` of page.html, once for each of up to eight round local times.
 * `from_ms` and `to_ms` are the ends of the axis, in ms since 1970. */
void ticks_put(struct markup *markup, const char *part, int64_t from_ms, int64_t to_ms);

#endif

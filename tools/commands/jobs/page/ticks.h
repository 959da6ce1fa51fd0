/* The time axis of the page's timeline. */
#ifndef TOOLS_PAGE_TICKS_H
#define TOOLS_PAGE_TICKS_H

#include <stdint.h>

#include "markup.h"

/* Prints `part` for up to eight round local times between two moments, which are in ms since 1970. */
void ticks_put(struct markup *markup, const char *part, int64_t from_ms, int64_t to_ms);

#endif

/* Writes the byte ranges of a holder or a waiter as JSON. Only view.c includes this. */
#ifndef CORE_VIEW_RANGES_H
#define CORE_VIEW_RANGES_H

#include "core/base/text.h"

struct claim;

/* Writes the member "ranges", unless the claim is on names or has a whole file in one mode. */
void ranges_write(const struct claim *claim, struct text *text);

#endif

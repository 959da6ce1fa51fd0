/* Writes the byte ranges of a holder or a waiter as JSON. Only view.c includes this. */
#ifndef CORE_VIEW_RANGES_H
#define CORE_VIEW_RANGES_H

#include "core/base/text.h"

struct claim;

/* Writes a claim's byte ranges as the JSON field "ranges". Writes nothing if the claim is not for a file, or locks the
 * whole file in one mode. */
void ranges_write(const struct claim *claim, struct text *text);

#endif

/* The bytes of a holder or waiter as JSON, for view.c alone. */
#ifndef CORE_VIEW_RANGES_H
#define CORE_VIEW_RANGES_H

#include "core/base/text.h"

struct claim;

/* Writes the member "ranges", unless the claim is on names or has a whole file in one mode. */
void ranges_write(const struct claim *claim, struct text *text);

#endif

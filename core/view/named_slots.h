/* Writes the members of a status that concern pools with named slots. */
#ifndef CORE_VIEW_NAMED_SLOTS_H
#define CORE_VIEW_NAMED_SLOTS_H

#include "view.h"

struct claim;

/* Writes "slot_names", with an array for each pool of a claim, or nothing if it has none. */
void view_slot_names(const struct claim *claim, struct text *text);

/* Writes "slot_states" if a name is such a pool, and "slot_of" and "out" if it is a slot. */
void view_named(const struct view *view, const char *name, struct text *text);

#endif

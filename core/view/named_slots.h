/* Writes what a status says about the slots of pools, above all of those with named slots. */
#ifndef CORE_VIEW_NAMED_SLOTS_H
#define CORE_VIEW_NAMED_SLOTS_H

#include "core/state/named.h"
#include "view.h"

/* Returns why a slot is out of service, as one word, or NULL if it is in service. */
const char *service_word(enum service service);

/* Writes the slots that a claim has at one name, or that a waiter names there, as in LOKT_SLOT: "0,1" or "usb0". Returns false
 * if there are none. */
bool view_slots(const struct link *link, struct text *text);

/* Writes the line that the option `read` of `spec` asks for, about the hold `id`. Writes nothing unless that hold lasts. */
void view_words(const struct view *view, uint64_t id, const struct spec *spec, struct text *text);

/* Returns the `*count` declared slots of a pool, in the order in which it chooses them. The caller frees them. A failed allocation
 * marks `text` as failed. */
struct named_slot *view_slots_sorted(
	const struct engine *engine, const char *pool, size_t *count, struct text *text);

/* Writes "slot_names", with an array for each pool of a claim, or nothing if it has none. */
void view_slot_names(const struct claim *claim, struct text *text);

/* Writes "slot_states" if a name is such a pool, and "slot_of" and "out" if it is a slot. */
void view_named(const struct view *view, const char *name, struct text *text);

#endif

/* See slot.h. */
#include "slot.h"

#include "core/state/state.h"

#define WINDOW 4096 /* numbers that one pass over the holders looks at */

/* Returns the lowest number from `first` on that no holder has. */
static uint32_t slot_free_from(const struct lock *lock, uint32_t first)
{
	uint8_t taken[WINDOW / 8] = {0};

	list_each(item, following, &lock->holders)
	{
		const struct link *link = container_of(item, struct link, place);
		const uint32_t at = link->slot - first;

		if (link->claim->numbered && link->slot >= first && at < WINDOW)
			taken[at / 8] |= (uint8_t)(1 << at % 8);
	}
	for (uint32_t at = 0; at < WINDOW; at++)
		if (!(taken[at / 8] >> at % 8 & 1))
			return first + at;
	return slot_free_from(lock, first + WINDOW);
}

void slots_assign(const struct engine *engine, struct claim *claim)
{
	claim->numbered = claim->slots > 1 && engine->settings.rules > 1;
	for (uint32_t i = 0; claim->numbered && i < claim->links; i++)
		claim->link[i].slot = slot_free_from(claim->link[i].lock, 0);
}

bool slots_restore(struct claim *claim, const struct record *record)
{
	claim->numbered = record->slot.count > 0;
	if (claim->numbered && record->slot.count != claim->links)
		return false;
	for (uint32_t i = 0; i < record->slot.count; i++) {
		const uint32_t slot = claim->link[i].slot = record->slot.numbers[i];

		if (slot >= claim->slots ||
			(!record->lost && slot_free_from(claim->link[i].lock, slot) != slot))
			return false;
	}
	return true;
}

/* See slot.h. */
#include "slot.h"

#include "core/state/index.h"
#include "core/state/state.h"

static bool slot_is_taken(const struct lock *lock, uint32_t slot)
{
	for (const struct link *link = NULL; (link = index_after(lock, BY_SLOT, slot, link));)
		if (link_claim(link)->numbered && link->slot == slot)
			return true;
	return false;
}

/* Returns the lowest number that no holder has. */
static uint32_t slot_free(const struct lock *lock)
{
	uint32_t slot = index_slots_taken(lock);

	while (slot_is_taken(lock, slot))
		slot++;
	return slot;
}

void slots_assign(const struct engine *engine, struct claim *claim)
{
	claim->numbered = claim->slots > 1 && engine->settings.rules > 1;
	for (uint32_t i = 0; claim->numbered && i < claim->links; i++)
		claim->link[i].slot = slot_free(claim->link[i].lock);
}

uint32_t slot_next(const struct engine *engine, const char *name)
{
	const struct lock *lock = lock_find(engine, name);

	return lock ? slot_free(lock) : 0;
}

bool slots_restore(struct claim *claim, const struct record *record)
{
	claim->numbered = record->slot.count > 0;
	if (claim->numbered && record->slot.count != claim->links)
		return false;
	for (uint32_t i = 0; i < record->slot.count; i++) {
		const uint32_t slot = claim->link[i].slot = record->slot.numbers[i];

		if (slot >= claim->slots ||
			(!record->lost && slot_is_taken(claim->link[i].lock, slot)))
			return false;
	}
	return true;
}

/* See slot.h. */
#include "slot.h"

#include "core/base/precondition.h"
#include "core/state/index.h"
#include "core/state/state.h"

static bool link_has(const struct link *link, uint32_t slot)
{
	const struct claim *claim = link_claim(link);

	for (uint32_t i = 0; claim->numbered && i < claim->take; i++)
		if (link_slots(link)[i] == slot)
			return true;
	return false;
}

static bool slot_is_taken(const struct lock *lock, uint32_t slot)
{
	for (const struct link *link = NULL; (link = index_after(lock, BY_SLOT, slot, link));)
		if (link_has(link, slot))
			return true;
	return false;
}

/* Finds the `take` lowest numbers that no holder has. */
static void slots_find(const struct lock *lock, uint32_t take, uint32_t *numbers)
{
	for (uint32_t i = 0, slot = 0; i < take; i++) {
		const uint32_t least = index_slot_free(lock, i);

		if (slot < least)
			slot = least;
		while (slot_is_taken(lock, slot))
			slot++;
		numbers[i] = slot++;
	}
}

void slots_assign(const struct engine *engine, struct claim *claim)
{
	precondition(claim->state == CLAIM_WAITING && !claim->numbered);
	precondition(engine_tokens_left(engine) > 0);
	claim->numbered = claim->slots > 1 && engine->settings.rules > 1 &&
		slot_list_length(claim->links, claim->take) > 0;
	for (uint32_t i = 0; claim->numbered && i < claim->links; i++) {
		slots_find(claim->link[i].lock, claim->take, link_slots(&claim->link[i]));
		/* A damaged state may give slots to the kinds of claim that no size limits. */
		precondition(claim->mode == MODE_SHARED || hold_is_on_file(claim->kind) ||
			link_slots(&claim->link[i])[claim->take - 1] < claim->slots);
	}
}

void slots_next(const struct engine *engine, const char *name, uint32_t take, uint32_t *numbers)
{
	const struct lock *lock = lock_find(engine, name);

	for (uint32_t i = 0; i < take; i++)
		numbers[i] = i;
	if (lock)
		slots_find(lock, take, numbers);
}

bool slots_restore(struct claim *claim, const struct record *record)
{
	precondition(claim->state == CLAIM_WAITING && claim->take > 0);
	claim->numbered = record->slot.count > 0;
	if (claim->numbered && record->slot.count != slot_list_length(claim->links, claim->take))
		return false;
	for (uint32_t i = 0; i < record->slot.count; i++) {
		const struct link *link = &claim->link[i / claim->take];
		const uint32_t slot = link_slots(link)[i % claim->take] = record->slot.numbers[i];

		if (slot >= claim->slots ||
			(i % claim->take > 0 && slot <= record->slot.numbers[i - 1]) ||
			(!record->lost && slot_is_taken(link->lock, slot)))
			return false;
	}
	return true;
}

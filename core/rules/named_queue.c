/* See named_queue.h. */
#include "named_queue.h"

#include <assert.h>
#include <string.h>

#include "core/base/precondition.h"
#include "core/state/index.h"
#include "core/state/named.h"
#include "core/state/state.h"

/* Returns the fewest bytes that `need` more slots of a pool add to the names of a hold. */
static uint64_t bytes_least(const struct engine *engine, const char *pool, uint32_t need)
{
	size_t least = 0;

	for (struct named_slot slot = {0}; need > 1 && named_next(engine, pool, &slot);)
		if (!least || strlen(slot.name) < least)
			least = strlen(slot.name);
	return (uint64_t)need * (1 + (least ? least : strlen(pool) + strlen(".0")));
}

/* Returns true if no choice of slots would keep the names of a hold within SPEC_MAX. */
static bool is_too_long(const struct engine *engine, const struct spec *spec, const char *pools)
{
	char pool[NAME_MAX_LEN + 1], name[NAME_MAX_LEN + 1];
	uint64_t bytes = strlen(spec->names);

	while (names_next(&pools, pool)) {
		uint32_t need = take_count(spec->take);

		for (const char *names = spec->names; names_next(&names, name);)
			need -= need && name_is_slot(name, pool);
		bytes += bytes_least(engine, pool, need);
	}
	return bytes > SPEC_MAX;
}

enum err named_complete(const struct engine *engine, struct spec *spec, char pools[SPEC_MAX + 1])
{
	char asked[SPEC_MAX + 1], name[NAME_MAX_LEN + 1], pool[NAME_MAX_LEN + 1];

	*pools = '\0';
	for (const char *names = strcpy(asked, spec->names); names_next(&names, name);) {
		if (named_is_pool(engine, name))
			strcpy(pool, name);
		else if (!named_pool_of(engine, name, pool))
			continue;
		if (!names_have(spec->names, pool) && !names_insert(spec->names, pool))
			return ERR_TOO_LONG;
		names_insert(pools, pool);
	}
	if (!*pools)
		return spec->take > spec->slots ? ERR_INVALID : OK;
	if (spec->slots > 1 || spec->mode == MODE_SHARED || spec->every_ms)
		return ERR_INVALID;
	return is_too_long(engine, spec, pools) ? ERR_TOO_LONG : OK;
}

struct link *chooser_after(const struct lock *pool, const struct link *link)
{
	struct link *next;

	precondition(!link || link->pool);
	while ((next = index_after(pool, WAITERS_BY_NEED, 0, link)) &&
		!(next->need && link_claim(next)->state == CLAIM_WAITING))
		link = next;
	return next;
}

/* A frozen waiter without `frozen=wait` is about to be denied. */
bool chooser_holds_back(const struct engine *engine, const struct claim *claim)
{
	return !claim->frozen_wait || !claim_frozen(engine, claim);
}

/* What a slot in service is to one waiter of its pool. The last two are free for it. */
enum use { USE_OWN, USE_BUSY, USE_WANTED_LATER, USE_IDLE };

/* The waiter at a pool for which the slots are looked at. */
struct seeker {
	const struct engine *engine;
	const struct link *link;
	bool passes; /* frozen waiters do not keep it from their slots */
};

static struct seeker seeker_of(const struct engine *engine, const struct link *link)
{
	precondition(link->pool && link->lock->named);
	precondition(link_claim(link)->token == 0);
	return (struct seeker){engine, link, claim_passes(engine, link_claim(link))};
}

/* Returns the first waiter that wants a slot for itself, or NULL. */
static const struct claim *rival_of(const struct seeker *seeker, const struct lock *slot)
{
	list_each(item, following, &slot->waiters) {
		const struct claim *claim = claim_at(item);

		if (claim->state == CLAIM_WAITING &&
			!(seeker->passes && claim_frozen(seeker->engine, claim)))
			return claim;
	}
	return NULL;
}

static enum use use_of(const struct seeker *seeker, const char *name)
{
	const struct claim *claim = link_claim(seeker->link);
	const struct lock *slot = lock_find(seeker->engine, name);

	if (slot && claim_link(claim, name))
		return USE_OWN;
	if (lull_blocks(seeker->engine, name))
		return USE_BUSY;
	if (!slot)
		return USE_IDLE;
	if (slot->holding || (slot->dying && !claim->process.host))
		return USE_BUSY;
	const struct claim *rival = rival_of(seeker, slot);
	const struct link *place = rival ? claim_link(rival, seeker->link->lock->name) : NULL;

	if (!rival)
		return USE_IDLE;
	return place && place->order > seeker->link->order ? USE_WANTED_LATER : USE_BUSY;
}

/* Returns how many slots the choosers before a waiter hold back, but no more than `most`. */
static uint64_t held_back(const struct engine *engine, const struct link *link, uint64_t most)
{
	uint64_t sum = 0;

	for (const struct link *each = NULL; sum < most &&
		(each = chooser_after(link->lock, each)) && each->order < link->order;)
		sum += chooser_holds_back(engine, link_claim(each)) ? each->need : 0;
	return sum < most ? sum : most;
}

/* Returns how many slots in service are left for a waiter, with those that it names. */
static uint64_t slots_left(const struct seeker *seeker)
{
	const struct lock *pool = seeker->link->lock;
	uint64_t free = 0;

	for (struct named_slot slot = {0}; named_next(seeker->engine, pool->name, &slot);)
		free += slot.service == SERVICE_IN && use_of(seeker, slot.name) != USE_BUSY;
	return free - held_back(seeker->engine, seeker->link, free);
}

bool named_fits(const struct engine *engine, const struct link *link)
{
	const struct claim *claim = link_claim(link);
	const struct seeker seeker = seeker_of(engine, link);

	if (!link->need && !held_back(engine, link, 1))
		return true;
	/* Otherwise the pool's name and the label would not tell the new lease from the old one. */
	if (link->need && claim->kind == HOLD_LEASE &&
		lease_labelled(link->lock, claim->user->uid, claim->owner))
		return false;
	return slots_left(&seeker) >= named_demand(engine, link);
}

/* A waiter behind it may have a pass. */
uint64_t named_left(const struct engine *engine, const struct link *link)
{
	precondition(link->need > 0);
	return slots_left(&(struct seeker){engine, link, engine->passes > 0});
}

void named_wake(struct engine *engine, const struct lock *pool)
{
	for (struct lock *slot = NULL; (slot = lock_slot_after(engine, pool->name, slot));)
		if (slot->waiting && !slot->holding)
			lock_touch(engine, slot);
}

uint32_t named_needs(const struct claim *claim)
{
	uint32_t needs = 0;

	for (uint32_t i = 0; i < claim->links; i++)
		needs += claim->link[i].pool ? claim->link[i].need : 0;
	return needs;
}

/* Returns true if one slot is chosen before another. From version 8 of the rules on, gpu.9 comes before gpu.10. */
static bool slot_precedes(const struct engine *engine, const char *a, const char *b)
{
	return (settings_have_version_8(&engine->settings) ? strverscmp : strcmp)(a, b) < 0;
}

/* Adds the first free slot by name, and prefers one for which nobody waits. */
static enum err slot_choose(struct engine *engine, struct link *link)
{
	const struct seeker seeker = seeker_of(engine, link);
	char names[SPEC_MAX + 1], best[NAME_MAX_LEN + 1] = "";
	enum use most = USE_BUSY;

	for (struct named_slot slot = {0}; named_next(engine, link->lock->name, &slot);) {
		if (slot.service != SERVICE_IN ||
			(most == USE_IDLE && slot_precedes(engine, best, slot.name)))
			continue;
		const enum use use = use_of(&seeker, slot.name);

		if (use > most || (use == most && slot_precedes(engine, slot.name, best))) {
			strcpy(best, slot.name);
			most = use;
		}
	}
	assert(most > USE_BUSY);
	precondition(strcmp(link->lock->name, best) < 0 && !claim_link(link_claim(link), best));
	claim_names(link_claim(link), names);
	if (strlen(names) + 1 + strlen(best) > SPEC_MAX)
		return ERR_TOO_LONG;
	return claim_extend(engine, link, best);
}

enum err named_choose(struct engine *engine, struct claim *claim)
{
	enum err err = OK;

	precondition(claim->pooled && claim->state == CLAIM_WAITING);
	/* A slot sorts after its pool, so the pool's link stays where it is. */
	for (uint32_t i = 0; i < claim->links; i++)
		while (err == OK && claim->link[i].pool && claim->link[i].need)
			err = slot_choose(engine, &claim->link[i]);
	claim->take = 1;
	return err;
}

uint32_t named_count(const struct link *link)
{
	precondition(link && link->pool);
	const struct claim *claim = link_claim(link);
	uint32_t count = link->need;

	for (const struct link *each = link; each < claim->link + claim->links; each++)
		count += link_is_slot(each, link);
	return count;
}

/* Returns true if a lease with all the names of a waiter could be its grant. */
static bool lease_answers(const struct claim *lease, const struct claim *claim)
{
	precondition(lease->kind == HOLD_LEASE && lease->state == CLAIM_HELD);
	for (uint32_t i = 0; i < claim->links; i++) {
		const struct link *link = &claim->link[i];

		if (link->pool &&
			named_count(link) != named_count(claim_link(lease, link->lock->name)))
			return false;
	}
	return lease->user == claim->user && lease->links == claim->links + named_needs(claim);
}

struct claim *named_lease(const struct engine *engine, const struct claim *claim)
{
	char names[SPEC_MAX + 1];
	struct claim *lease = NULL;

	claim_names(claim, names);
	while ((lease = lease_after_labelled(engine, names, claim->owner, lease)) &&
		!lease_answers(lease, claim))
		continue;
	return lease;
}

/* See obstacle.h. */
#include "obstacle.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/engine.h"
#include "core/rules/declare.h"
#include "core/rules/freeze.h"
#include "core/rules/named_queue.h"
#include "core/rules/queue.h"
#include "core/state/named.h"
#include "core/state/state.h"

bool obstacle_freeze(
	const struct engine *engine, const char *names, const char *ignore, struct obstacle *found)
{
	const struct freeze *freeze = NULL;
	char name[NAME_MAX_LEN + 1];

	while (names_next(&names, name))
		for (const struct freeze *each = NULL; (each = freeze_next(engine, name, each));)
			if ((!*ignore || strcmp(each->key.label, ignore) != 0) &&
				(!freeze || each->timer.deadline_ns > freeze->timer.deadline_ns))
				freeze = each;
	if (!freeze)
		return false;
	*found = (struct obstacle){.kind = OBSTACLE_FREEZE,
		.pid = freeze->pid,
		.until_wall_ms = freeze->until_wall_ms};
	strcpy(found->name, freeze->key.name);
	strcpy(found->label, freeze->key.label);
	strcpy(found->owner, freeze->owner);
	strcpy(found->reason, freeze->reason);
	return true;
}

bool obstacle_cooldown(const struct engine *engine, const char *names, struct obstacle *found)
{
	char name[NAME_MAX_LEN + 1];

	while (names_next(&names, name)) {
		const struct lock *lock = lock_find(engine, name);
		const struct cooldown *cooldown = lock ? lock->cooldown : NULL;

		if (!cooldown)
			continue;
		*found = (struct obstacle){.kind = OBSTACLE_COOLDOWN,
			.pid = cooldown->run.pid,
			.host = cooldown->run.host,
			.outcome = cooldown->run.outcome,
			.token = cooldown->token,
			.since_wall_ms = cooldown->since_wall_ms + cooldown->run.after_ms,
			.until_wall_ms = cooldown_until_ms(cooldown)};
		strcpy(found->name, name);
		strcpy(found->owner, cooldown->run.owner);
		return true;
	}
	return false;
}

bool obstacle_declared(const struct engine *engine, const char *name, struct obstacle *found)
{
	struct declaration declaration;

	if (!declaration_of(engine, name, &declaration))
		return false;
	*found = (struct obstacle){.kind = OBSTACLE_DECLARED, .count = declaration.terms.slots};
	strcpy(found->name, declaration.terms.pattern);
	return true;
}

/* Finds a pool with named slots that refuses an option of a request, or else a `take` that lacks such a pool. */
static bool options_misfit(
	const struct engine *engine, const struct spec *spec, struct obstacle *found)
{
	char pools[SPEC_MAX + 1];
	const char *first = pools;
	struct spec whole = *spec;

	if (named_complete(engine, &whole, pools) != ERR_INVALID)
		return false;
	*found = (struct obstacle){.kind = *pools ? OBSTACLE_POOL : OBSTACLE_TAKE};
	names_next(&first, found->name);
	return true;
}

bool obstacle_slots(const struct engine *engine, const struct spec *spec, struct obstacle *found)
{
	const char *names = spec->names;
	char name[NAME_MAX_LEN + 1];
	struct declaration declaration;

	if (declaration_resizes(engine, spec, &declaration))
		return obstacle_declared(engine, declaration.terms.pattern, found);
	if (options_misfit(engine, spec, found))
		return true;
	while (names_next(&names, name)) {
		const struct lock *lock = lock_find(engine, name);

		if (!lock || lock->waiting + lock->holding == 0 || lock->slots == spec->slots)
			continue;
		const struct claim *first =
			claim_at(lock->holding ? lock->holders.next : lock->waiters.next);

		*found = (struct obstacle){.kind = OBSTACLE_SLOTS,
			.count = lock->slots,
			.pid = first->process.pid,
			.host = first->process.host};
		strcpy(found->name, name);
		strcpy(found->owner, first->owner);
		return true;
	}
	return false;
}

/* Returns true if a lock of exactly this name is in use, has a job's record, or has a declaration other than `*`. The name is then no
 * mistake, however it looks. */
static bool name_is_known(const struct engine *engine, const char *name)
{
	struct declaration own;

	return !engine_is_idle(engine, name) || job_after(engine, name, nullptr) ||
		(declaration_of(engine, name, &own) && strcmp(own.terms.pattern, "*") != 0);
}

/* Returns true if `text` is the number of one of several slots, counted from 0 or from 1. */
static bool is_slot_number(const char *text, uint32_t slots)
{
	return slots > 1 && !text[strspn(text, "0123456789")] &&
		strtoull(text, nullptr, 10) <= slots;
}

bool obstacle_misnomer(
	const struct engine *engine, const char *names, bool freeze, struct obstacle *found)
{
	char name[NAME_MAX_LEN + 1], pool[NAME_MAX_LEN + 1];

	while (names_next(&names, name)) {
		struct declaration whole = {};
		bool misleads = freeze && strcmp(name, "all") == 0;

		if (name_pool(name, pool) && declaration_named(engine, pool, &whole))
			misleads = (freeze && whole.terms.named) ||
				is_slot_number(name + strlen(pool) + 1, whole.terms.slots);
		if (!misleads || name_is_known(engine, name))
			continue;
		*found = (struct obstacle){.kind = OBSTACLE_MISNOMER, .count = whole.terms.slots};
		strcpy(found->name, name);
		return true;
	}
	return false;
}

/* Describes a holder or a waiter of the lock `name`. Returns false if `claim` is NULL. */
static bool party_note(const struct claim *claim, const char *name, struct obstacle *found)
{
	if (!claim)
		return false;
	*found = (struct obstacle){
		.kind = claim->state == CLAIM_HELD ? OBSTACLE_HOLD : OBSTACLE_WAITER,
		.lease = claim->kind == HOLD_LEASE,
		.pid = claim->process.pid,
		.host = claim->process.host,
		.token = claim->token,
		.until_wall_ms = claim->state == CLAIM_HELD ? claim->until_wall_ms : 0};
	strcpy(found->name, name);
	strcpy(found->owner, claim->owner);
	strcpy(found->reason, claim->reason ? claim->reason : "");
	return true;
}

bool obstacle_user(const struct engine *engine, const char *names, struct obstacle *found)
{
	char name[NAME_MAX_LEN + 1];

	while (names_next(&names, name)) {
		const struct lock *lock = lock_meant(engine, name);
		const struct claim *claim = lock ? lock_first_waiting(lock) : NULL;

		if (lock && lock->holding > 0)
			claim = claim_at(lock->holders.next);
		if (party_note(claim, name, found))
			return true;
	}
	return false;
}

bool obstacle_shortage(const struct engine *engine, const struct spec *spec, struct obstacle *found)
{
	const char *names = spec->names;
	char name[NAME_MAX_LEN + 1];

	while (spec->take > 1 && names_next(&names, name)) {
		const struct lock *lock = lock_find(engine, name);

		if (!lock || !lock->holding || lock->slots != spec->slots ||
			lock_slots_free(lock) >= spec->take)
			continue;
		obstacle_user(engine, name, found);
		found->slots = lock->slots;
		found->free = lock_slots_free(lock);
		return true;
	}
	return false;
}

/* What a pool with named slots has for a request. The counts include the slots that the request names. */
struct supply {
	uint32_t named, wanted, usable, free;
};

static struct supply supply_of(
	const struct engine *engine, const struct spec *spec, const char *pool)
{
	struct supply supply = {.wanted = take_count(spec->take)};

	for (struct named_slot slot = {0}; named_next(engine, pool, &slot);) {
		const struct lock *lock = lock_find(engine, slot.name);
		const bool named = names_have(spec->names, slot.name);

		if (!named && slot.service != SERVICE_IN)
			continue;
		supply.named += named;
		supply.usable++;
		supply.free += !lock || !lock->holding;
	}
	return supply;
}

/* Fills in obstacle::out. If the list is too long, it ends with "...". */
static void out_note(const struct engine *engine, const struct spec *spec, struct obstacle *found)
{
	const size_t room = sizeof(found->out) - strlen(", ...");
	size_t len = 0;

	for (struct named_slot slot = {0}; named_next(engine, found->name, &slot);) {
		if (slot.service == SERVICE_IN || names_have(spec->names, slot.name))
			continue;
		const struct freeze *freeze = named_freeze(engine, found->name, slot.name);
		const char *reason = freeze ? freeze->reason : "";
		const size_t more = (size_t)snprintf(found->out + len, room - len, "%s%s %s%s%s%s",
			len ? ", " : "", slot.name + strlen(found->name) + 1,
			freeze ? "is frozen" : "admits fewer users than the pool",
			*reason ? " (" : "", reason, *reason ? ")" : "");

		if (len + more >= room) {
			strcpy(found->out + len, ", ...");
			return;
		}
		len += more;
	}
}

bool obstacle_service(const struct engine *engine, const struct spec *spec, struct obstacle *found)
{
	char name[NAME_MAX_LEN + 1], pool[NAME_MAX_LEN + 1];

	for (const char *names = spec->names; names_next(&names, name);)
		if (named_pool_of(engine, name, pool) && !declaration_file(engine, name)) {
			*found = (struct obstacle){.kind = OBSTACLE_NO_SLOT};
			strcpy(found->name, name);
			return true;
		}
	for (const char *names = spec->names; names_next(&names, pool);) {
		const struct supply supply = supply_of(engine, spec, pool);

		if (!named_is_pool(engine, pool) || supply.usable >= supply.wanted)
			continue;
		*found = (struct obstacle){
			.kind = OBSTACLE_SERVICE, .count = supply.wanted, .slots = supply.usable};
		strcpy(found->name, pool);
		out_note(engine, spec, found);
		return true;
	}
	return false;
}

/* Returns the first waiter of a pool with named slots. It prefers one that takes any slot, since that holds back the most. */
static const struct claim *pool_waiter(const struct lock *pool)
{
	const struct claim *chooser = lock_first_waiting(pool);

	return chooser || !pool->waiting ? chooser : claim_at(pool->waiters.next);
}

bool obstacle_named(const struct engine *engine, const struct spec *spec, struct obstacle *found)
{
	char name[NAME_MAX_LEN + 1];

	for (const char *names = spec->names; names_next(&names, name);) {
		const struct supply supply = supply_of(engine, spec, name);

		if (!named_is_pool(engine, name) || supply.named >= supply.wanted ||
			supply.free >= supply.wanted || !obstacle_user(engine, name, found))
			continue;
		found->slots = supply.usable;
		found->free = supply.free;
		return true;
	}
	for (const char *names = spec->names; names_next(&names, name);)
		if (!named_is_pool(engine, name) && obstacle_user(engine, name, found))
			return true;
	for (const char *names = spec->names; names_next(&names, name);) {
		const struct lock *pool = lock_find(engine, name);

		if (pool && party_note(pool_waiter(pool), name, found))
			return true;
	}
	return false;
}

bool obstacle_label(const struct engine *engine, const struct spec *spec, uint32_t uid,
	const char *label, struct obstacle *found)
{
	char name[NAME_MAX_LEN + 1];

	for (const char *names = spec->names; names_next(&names, name);) {
		const struct supply supply = supply_of(engine, spec, name);

		if (!named_is_pool(engine, name) || supply.named >= supply.wanted ||
			!engine_own_lease(engine, name, uid, label))
			continue;
		*found = (struct obstacle){.kind = OBSTACLE_LABEL};
		strcpy(found->name, name);
		strcpy(found->owner, label);
		return true;
	}
	return false;
}

void obstacle_limit(const struct engine *engine, uint32_t uid, const enum limit *limits,
	uint32_t names, uint32_t leases, struct obstacle *found)
{
	const struct limits *set = &engine->settings.limits;
	const struct user *known = user_find(engine, uid);
	const struct user nobody = {.uid = uid};
	const struct user *user = known ? known : &nobody;

	*found = (struct obstacle){.kind = OBSTACLE_LIMIT};
	for (; *limits != LIMITS; limits++) {
		uint32_t more = *limits == LIMIT_NAMES ? names : 1;

		if (*limits == LIMIT_LEASES)
			more = leases;
		found->limit = *limits;
		if (user_may(engine, user, *limits, more))
			continue;
		found->of_all = (uint64_t)user->has[*limits] + more <= set->user[*limits];
		found->count = found->of_all ? set->total[*limits] : set->user[*limits];
		return;
	}
}

const char *engine_circle(const struct engine *engine)
{
	const struct text *cycle = &engine->cycle;

	return cycle->len && !cycle->failed ? cycle->data + strlen(cycle->data) + 1 : "";
}

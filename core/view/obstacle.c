/* See obstacle.h. */
#include "obstacle.h"

#include <string.h>

#include "core/rules/declare.h"
#include "core/rules/freeze.h"
#include "core/rules/queue.h"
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

bool obstacle_slots(const struct engine *engine, const struct spec *spec, struct obstacle *found)
{
	const char *names = spec->names;
	char name[NAME_MAX_LEN + 1];
	struct declaration declaration;

	if (declaration_resizes(engine, spec, &declaration))
		return obstacle_declared(engine, declaration.terms.pattern, found);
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

bool obstacle_user(const struct engine *engine, const char *names, struct obstacle *found)
{
	char name[NAME_MAX_LEN + 1];

	while (names_next(&names, name)) {
		const struct lock *lock = lock_meant(engine, name);
		const struct claim *claim = lock ? lock_first_waiting(lock) : NULL;
		const bool held = lock && lock->holding > 0;

		if (held)
			claim = claim_at(lock->holders.next);
		if (!claim)
			continue;
		*found = (struct obstacle){.kind = held ? OBSTACLE_HOLD : OBSTACLE_WAITER,
			.lease = claim->kind == HOLD_LEASE,
			.pid = claim->process.pid,
			.host = claim->process.host,
			.token = claim->token};
		strcpy(found->name, name);
		strcpy(found->owner, claim->owner);
		strcpy(found->reason, claim->reason ? claim->reason : "");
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

void obstacle_limit(const struct engine *engine, uint32_t uid, const enum limit *limits,
	uint32_t names, uint32_t leases, struct obstacle *found)
{
	const struct limits *set = &engine->settings.limits;
	const struct tree_node *node = tree_find(&engine->users, &uid);
	const struct user nobody = {.uid = uid};
	const struct user *user = node ? container_of(node, const struct user, by_uid) : &nobody;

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

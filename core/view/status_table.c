/* The rows of status.txt and status/NAME. See table.h. */
#include "table.h"

#include <stdlib.h>

#include "core/base/path.h"
#include "core/state/named.h"
#include "core/state/state.h"
#include "named_slots.h"

/* Adds the cells from NAME to UID. Returns true if the processes of that host are this machine's. */
static bool row_begin(const struct view *view, const char *name, const char *state,
	const char *label, uint32_t uid, uint32_t host, struct text *rows)
{
	bool local = true;

	table_word(rows, name);
	table_word(rows, state);
	table_owner(view, rows, label,
		view->host_name ? view->host_name(view->cluster, host, &local) : "");
	table_u64(rows, uid);
	return local;
}

/* Adds the cell LEFT. */
static void left_add(uint64_t deadline_ns, uint64_t now_ns, struct text *rows)
{
	table_duration(
		rows, deadline_ns > now_ns ? (int64_t)((deadline_ns - now_ns) / 1000000) : 0);
}

/* Adds the cell PID. A process of another host is written as HOST_ID:PID, so that nobody kills a local process with the same pid. */
static void pid_add(const struct claim *claim, bool local, struct text *rows)
{
	if (claim->kind == HOLD_LEASE && claim->state == CLAIM_HELD) {
		table_word(rows, "lease");
	} else if (claim->process.pid <= 0) {
		table_skip(rows, 1);
	} else {
		if (!local)
			text_printf(rows, "%u:", claim->process.host);
		table_u64(rows, (uint64_t)claim->process.pid);
	}
}

static void claim_add(const struct view *view, const char *name, const char *state,
	const struct link *link, struct text *rows)
{
	const struct claim *claim = link_claim(link);
	const bool held = claim->state == CLAIM_HELD;

	pid_add(claim,
		row_begin(view, name, state, claim->owner, claim->user->uid, claim->process.host,
			rows),
		rows);
	if (held)
		table_u64(rows, claim->token);
	else
		table_skip(rows, 1);
	if (claim->mode == MODE_SHARED)
		text_put(rows, "shared");
	else if (!view_slots(link, rows))
		text_put(rows, "-");
	text_put(rows, " ");
	table_duration(rows, (int64_t)claim_age_ms(claim, &view->now));
	if (held && claim->ttl_ms != TIME_NONE)
		left_add(claim->timer.deadline_ns, claim_clock(claim, &view->now), rows);
	else
		table_skip(rows, 1);
	table_end(rows, claim->reason ? claim->reason : "");
}

static void cooldown_add(const struct view *view, const struct lock *lock, struct text *rows)
{
	const struct cooldown *cooldown = lock->cooldown;

	row_begin(view, lock->name, "cooldown", cooldown->run.owner, cooldown->user->uid,
		cooldown->run.host, rows);
	table_skip(rows, 1);
	table_u64(rows, cooldown->token);
	table_skip(rows, 1);
	table_since(view, cooldown->since_wall_ms, rows);
	left_add(cooldown->timer.deadline_ns, view->now.boot_ns, rows);
	table_end(rows, "");
}

/* Adds a lock's holders, waiters and cooldown under `name`. */
static void lock_add(
	const struct view *view, const char *name, const struct lock *lock, struct text *rows)
{
	const char *state = lock_is_deleted(view->engine, lock) ? "removed" : "held";

	list_each(item, following, &lock->holders)
		claim_add(view, name, state, link_at(item), rows);
	list_each(item, following, &lock->waiters)
		if (claim_at(item)->state != CLAIM_PAUSED)
			claim_add(view, name, "waiting", link_at(item), rows);
	if (lock->cooldown)
		cooldown_add(view, lock, rows);
}

static void freeze_add(const struct view *view, const struct freeze *freeze, struct text *rows)
{
	char key[SPEC_MAX + 1];

	freeze_key_write(&freeze->key, key);
	row_begin(view, key, "frozen", freeze->owner, freeze->uid, freeze->host, rows);
	table_skip(rows, 3);
	table_since(view, freeze->began_ms, rows);
	left_add(freeze->timer.deadline_ns, view->now.boot_ns, rows);
	table_end(rows, freeze->reason);
}

static void freezes_add(const struct view *view, const struct freeze *freeze, struct text *rows)
{
	for (; freeze; freeze = freeze->next)
		freeze_add(view, freeze, rows);
}

void table_locks(const struct view *view, struct text *rows)
{
	const struct lock *frozen = nullptr;

	freezes_add(view, view->engine->wide, rows);
	/* Several locks can have one path as their name: first the one with the freezes, and then one for each locked file. A name's
	 * freezes must follow its holders, so add them only when the name changes. */
	for (struct tree_node *n = tree_first(&view->engine->locks); n; n = tree_next(n)) {
		const struct lock *lock = container_of(n, struct lock, by_name);

		if (frozen && strcmp(frozen->name, lock->name) != 0) {
			freezes_add(view, frozen->freeze, rows);
			frozen = nullptr;
		}
		lock_add(view, lock->name, lock, rows);
		if (lock->freeze)
			frozen = lock;
	}
	if (frozen)
		freezes_add(view, frozen->freeze, rows);
}

/* Adds the row `free`. If the name is a slot that its pool would not choose, REASON says why. */
static void free_add(const struct engine *engine, const char *name, struct text *rows)
{
	char pool[NAME_MAX_LEN + 1];
	const char *out = named_pool_of(engine, name, pool)
		? service_word(named_service(engine, pool, name))
		: nullptr;

	table_word(rows, name);
	table_word(rows, "free");
	table_skip(rows, 7);
	table_end(rows, out ? out : "");
}

/* Adds a row for each slot of a pool that is frozen or free. If a prefix freezes several slots in a row, that freeze is added once. */
static void slots_add(const struct view *view, const char *pool, bool unsure, struct text *rows)
{
	const struct engine *engine = view->engine;
	const char *before = pool;
	size_t count;
	struct named_slot *slots = view_slots_sorted(engine, pool, &count, rows);

	for (size_t i = 0; i < count; before = slots[i++].name) {
		const char *name = slots[i].name;
		const struct lock *lock = lock_find(engine, name);

		for (const struct freeze *each = nullptr; (each = freeze_next(engine, name, each));)
			if (!freeze_covers(engine, each, pool) &&
				!freeze_covers(engine, each, before))
				freeze_add(view, each, rows);
		if (!unsure && !(lock && lock_in_use(lock)) && !freeze_shown(engine, name))
			free_add(engine, name, rows);
	}
	free(slots);
}

/* Returns the freezes of another name that stop the requests for this one: those of a slot's pool, or of another path of a
 * file. */
static const struct freeze *freezes_beside(
	const struct engine *engine, const char *name, const struct lock *lock)
{
	char pool[NAME_MAX_LEN + 1];

	if (named_pool_of(engine, name, pool))
		return (lock = lock_find(engine, pool)) ? lock->freeze : nullptr;
	const struct freeze *freeze = lock ? freeze_of(engine, lock) : nullptr;

	return freeze && freeze->lock && strcmp(freeze->key.name, name) != 0 ? freeze : nullptr;
}

void table_name(const struct view *view, const char *name, bool unsure, struct text *rows)
{
	const struct engine *engine = view->engine;
	const struct lock *lock = lock_meant(engine, name), *own = lock_find(engine, name);
	const size_t before = rows->len;

	for (const struct freeze *each = nullptr; (each = freeze_next(engine, name, each));)
		if (!each->lock)
			freeze_add(view, each, rows);
	if (lock)
		lock_add(view, name, lock, rows);
	for (const struct lock *each = nullptr; (each = lock_namesake(engine, name, each));)
		if (lock_is_deleted(engine, each))
			lock_add(view, name, each, rows);
	if (own)
		freezes_add(view, own->freeze, rows);
	freezes_add(view, freezes_beside(engine, name, lock), rows);
	if (named_is_pool(engine, name))
		slots_add(view, name, unsure || freeze_shown(engine, name), rows);
	if (rows->len == before && !unsure)
		free_add(engine, name, rows);
}

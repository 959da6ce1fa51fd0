/* Saves the whole state of an engine for another host of its cluster, and loads it. See engine.h.
 *
 * The order of a lock's holders and waiters affects later decisions, so they are written lock by lock, in that order. A
 * claim on several locks is written in full at its first lock, and only as its id at the others. */
#include <string.h>

#include "core/base/duration.h"
#include "core/base/precondition.h"
#include "core/rules/cooldown.h"
#include "core/rules/deadlock.h"
#include "core/rules/reason.h"
#include "core/state/denial.h"
#include "core/state/state.h"
#include "core/rules/write.h"

static void waiter_write(const struct claim *claim, struct text *text)
{
	struct record part = record_new(PART_WAITER, 0);

	precondition(claim->token == 0 && claim->state != CLAIM_LOST);
	claim_describe(claim, &part);
	part.id = claim->id;
	part.tid = claim->tid;
	part.at_ns = claim->queued_ns;
	part.until_ns = claim->wait_until_ns;
	part.frozen_wait = claim->frozen_wait;
	part.every_ms = claim->every_ms;
	part.retry_ms = claim->retry_ms;
	part.ripe = claim->ripe;
	part.latest = claim->latest;
	part.reenter = claim->reenter;
	part.superseded = claim->superseded;
	part.first = claim->first;
	strcpy(part.detail, claim->reason ? claim->reason : "");
	if (claim->has_pass) {
		const struct pass *pass = claim_pass(claim);

		strcpy(part.label, pass->label);
		part.privileged = pass->privileged;
		part.member_of = pass->group.member ? pass->group.gid + 1ULL : 0;
	}
	record_write_part(&part, text);
}

static void hold_write(const struct claim *claim, struct text *text)
{
	struct record part;

	precondition(claim->token != 0);
	hold_record(claim, &part);
	part.id = claim->id;
	part.orphan = claim->orphan;
	record_write_part(&part, text);
}

/* Writes a claim at its place in the list of one of its names. */
static void link_write(const struct link *link, struct text *text)
{
	const struct claim *claim = link_claim(link);

	if (link > claim->link) {
		struct record part = record_new(PART_PLACE, 0);

		strcpy(part.names, link->lock->name);
		part.id = claim->id;
		record_write_part(&part, text);
	} else if (claim->state == CLAIM_HELD) {
		hold_write(claim, text);
	} else {
		waiter_write(claim, text);
	}
}

static void holds_write(const struct engine *engine, struct text *text)
{
	for (struct tree_node *n = tree_first(&engine->claims); n; n = tree_next(n)) {
		const struct claim *claim = container_of(n, struct claim, index);

		if (claim->state == CLAIM_LOST)
			hold_write(claim, text);
	}
	for (struct tree_node *n = tree_first(&engine->locks); n; n = tree_next(n))
		list_each(item, following, &container_of(n, struct lock, by_name)->holders)
			link_write(container_of(item, struct link, place), text);
}

static void waiters_write(const struct engine *engine, struct text *text)
{
	for (struct tree_node *n = tree_first(&engine->locks); n; n = tree_next(n))
		list_each(item, following, &container_of(n, struct lock, by_name)->waiters)
			link_write(container_of(item, struct link, place), text);
}

/* Writes the deadlines of claims in the order in which they fire, which is defined for equal ones too. */
static void deadlines_write(const struct timers *timers, struct text *text)
{
	for (struct tree_node *n = tree_first(&timers->armed); n; n = tree_next(n)) {
		const struct claim *claim = container_of(n, struct claim, timer.node);
		struct record part = record_new(PART_DEADLINE, 0);

		part.id = claim->id;
		part.until_ns = claim->timer.deadline_ns;
		part.paused = claim->state == CLAIM_PAUSED;
		record_write_part(&part, text);
	}
}

static void claims_deadlines_write(const struct engine *engine, struct text *text)
{
	deadlines_write(&engine->timers, text);
	deadlines_write(&engine->lapses, text);
}

/* The format that each earlier version of the rules names in a saved state. */
static const uint32_t formats[RULES] = {
	[1] = 3, [2] = 4, [3] = 5, [4] = 6, [5] = 7, [6] = 8, [7] = 9};

static void state_write(const struct engine *engine, bool with_files, struct text *text)
{
	static const struct {
		const char *key;
		void (*write)(const struct engine *engine, struct text *text);
	} arrays[] = {{"holds", holds_write}, {"freezes", freezes_write},
		{"waiters", waiters_write}, {"deadlines", claims_deadlines_write},
		{"kept", kept_write}, {"denials", denials_write}, {"users", users_write},
		{"writes", writes_write}};
	struct record record = record_new(RECORD_CHECKPOINT, 0);

	precondition(list_empty(&engine->ending.holds) && !engine->withdrawn);
	engine_checkpoint(engine, &record);
	record.token_limit = engine->token_limit;
	if (engine->settings.rules < RULES) /* older hosts must save the same bytes */
		record.format = formats[engine->settings.rules];
	text->narrow = settings_are_narrow(&engine->settings);
	text_put(text, "{\"seq\":0");
	record_write(&record, "", text);
	if (with_files)
		files_write(engine, text);
	cooldowns_write(engine, text);
	jobs_write(engine, text);
	for (size_t i = 0; i < sizeof(arrays) / sizeof(arrays[0]); i++) {
		text_key(text, arrays[i].key);
		text_put(text, "[");
		arrays[i].write(engine, text);
		text_put(text, "]");
	}
	extents_write(engine, true, text);
	text_put(text, "}");
}

void engine_save(const struct engine *engine, struct text *text)
{
	state_write(engine, true, text);
}

void engine_save_rest(const struct engine *engine, struct text *text)
{
	state_write(engine, false, text);
}

static int waiter_restore(struct engine *engine, const struct record *part)
{
	struct claim *claim;
	const int err = part->every_ms <= DURATION_MAX_MS
		? claim_restore(engine, part, part->id, &claim)
		: ERR_CORRUPT;

	if (err != OK)
		return err;
	claim->tid = part->tid;
	claim->queued_ns = part->at_ns;
	claim->wait_until_ns = part->until_ns;
	claim->frozen_wait = part->frozen_wait;
	claim->every_ms = (uint32_t)part->every_ms;
	claim->retry_ms = part->retry_ms;
	claim->ripe = part->ripe;
	claim->latest = part->latest;
	claim->reenter = part->reenter;
	claim->superseded = part->superseded;
	claim->first = part->first;
	list_add_before(&engine->patient[0], &claim->attention);
	return reason_set(engine, claim, part->detail) ? OK : ERR_NO_MEMORY;
}

/* Moves a claim to the end of the list for this name. */
static int place_restore(struct claim *claim, const char *name)
{
	for (uint32_t i = 0; claim->state != CLAIM_LOST && i < claim->links; i++) {
		struct link *link = &claim->link[i];

		if (strcmp(link->lock->name, name) != 0)
			continue;
		link_append(link,
			claim->state == CLAIM_HELD ? &link->lock->holders : &link->lock->waiters);
		return OK;
	}
	return ERR_CORRUPT;
}

static int hold_or_place_restore(struct engine *engine, const struct record *part)
{
	struct claim *claim = claim_find(engine, part->id);
	int err;

	if (part->id == 0 || part->id == UINT64_MAX) /* neither could be saved again */
		return ERR_CORRUPT;
	if (claim)
		return place_restore(claim, part->names);
	if (part->kind == PART_WAITER)
		return waiter_restore(engine, part);
	err = hold_restore(engine, part, part->id);
	if (err == OK)
		claim_find(engine, part->id)->orphan = part->orphan;
	return err;
}

static int deadline_restore(struct engine *engine, const struct record *part)
{
	struct claim *claim = claim_find(engine, part->id);

	if (!claim || claim->state == CLAIM_LOST || part->until_ns == NEVER ||
		(part->paused && claim->state != CLAIM_WAITING))
		return ERR_CORRUPT;
	if (part->paused)
		claim_set_state(engine, claim, CLAIM_PAUSED);
	claim_expire_at(engine, claim, part->until_ns);
	return OK;
}

static int part_restore(void *engine, const struct record *part)
{
	if (part->ttl_ms == 0) /* it would be saved as no TTL */
		return ERR_CORRUPT;
	switch (part->kind) {
	case RECORD_ACQUIRE:
	case PART_WAITER: return hold_or_place_restore(engine, part);
	case PART_WRITE: return write_restore(engine, part);
	case PART_DEADLINE: return deadline_restore(engine, part);
	case PART_KEPT: return kept_restore(engine, part);
	case PART_DENIAL: return denial_restore(engine, part);
	case PART_USER: return user_restore(engine, part);
	default:
		return engine_replay(
			engine, part); /* a freeze, a cooldown, a range, a job, a file or a link */
	}
}

bool engine_load_rest(struct engine *engine, const char *text, size_t len)
{
	struct scan scan = {.at = text, .end = text + len};
	struct record record = record_new(RECORD_KINDS, 0);

	if (record_read(&scan, &record, part_restore, engine) != OK ||
		record.kind != RECORD_CHECKPOINT || scan.at != scan.end ||
		engine_replay(engine, &record) != OK)
		return false;
	while (!list_empty(&engine->dirty)) /* all queues were settled when the state was saved */
		list_remove(engine->dirty.next);
	while (!list_empty(&engine->unsorted))
		list_remove(engine->unsorted.next);
	return true;
}

struct engine *engine_load(const char *text, size_t len)
{
	struct engine *engine = engine_create();

	if (engine && engine_load_rest(engine, text, len))
		return engine;
	engine_destroy(engine);
	return NULL;
}

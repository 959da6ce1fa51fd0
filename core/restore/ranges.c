/* Writes the byte ranges of holds into a checkpoint. Restores them from a checkpoint, and from the log lines that change
 * them. See state/state.h. */
#include "core/base/precondition.h"
#include "core/rules/file_lock.h"
#include "core/state/state.h"

static void set_write(const struct range_set *set, struct record *part, struct text *text)
{
	for (uint32_t i = 0; i < set->count; i++) {
		record_set_range(part, ranges_of(set)[i]);
		record_write_part(part, text);
	}
}

/* `id` is 0 in a checkpoint. Only a saved state has the gain. */
static void extent_write(const struct claim *hold, uint64_t id, struct text *text)
{
	const struct extent *extent = claim_extent(hold);
	struct record part = record_new(PART_RANGE, 0);

	precondition(hold->partial != ranges_are_whole(&extent->ranges));
	part.token = hold->token;
	part.id = id;
	if (hold->partial)
		set_write(&extent->ranges, &part, text);
	part.keeps = extent->gained_by;
	if (id)
		set_write(&extent->gain, &part, text);
	part.kind = PART_HANDLE;
	for (uint32_t i = 0; i < extent->n_handles; i++) {
		part.locker.handle = extent->handles[i];
		record_write_part(&part, text);
	}
}

void extents_write(const struct engine *engine, bool with_ids, struct text *text)
{
	bool begun = false;

	for (struct tree_node *n = tree_first(&engine->claims); n; n = tree_next(n)) {
		const struct claim *hold = container_of(n, struct claim, index);

		if (!hold->token || hold->kind != HOLD_FCNTL ||
			!(hold->partial || claim_extent(hold)->n_handles ||
				(with_ids && claim_extent(hold)->gain.count)))
			continue;
		if (!begun)
			text_put(text, ",\"ranges\":[");
		begun = true;
		extent_write(hold, with_ids ? hold->id : 0, text);
	}
	if (begun)
		text_put(text, "]");
}

/* Returns the hold on a file that a record is about, if it can have the record's bytes. */
static struct claim *hold_of(const struct engine *engine, const struct record *record)
{
	const uint64_t id = record->kind == PART_RANGE ? record->id : 0;
	struct claim *hold = claim_find(engine, id ? id : engine_replayed(record->token));

	return hold && hold->token && hold_is_on_file(hold->kind) &&
			range_ok(&record->locker, hold->kind)
		? hold
		: NULL;
}

static int gain_restore(struct engine *engine, struct extent *extent, const struct record *part)
{
	extent->gained_by = part->keeps;
	return ranges_paint(engine, &extent->gain, range_of(&part->locker, part->mode), true)
		? OK
		: ERR_NO_MEMORY;
}

/* An owed unlock may free nothing, or the last byte: the conversions before it were undone. The hold stays. */
int extent_replay(struct engine *engine, const struct record *record)
{
	struct claim *hold = hold_of(engine, record);
	const struct range_change change = {.range = range_of(&record->locker, record->mode),
		.locks = record->kind != RECORD_UNLOCK,
		.handle = record->kind == RECORD_CONVERT ? record->locker.handle : 0,
		.final = true};

	if (!hold || (record->kind == RECORD_CONVERT && hold->state != CLAIM_HELD) ||
		(hold->kind != HOLD_FCNTL && (record->kind != RECORD_CONVERT || change.handle)))
		return ERR_CORRUPT;
	if (record->kind == PART_RANGE && record->locker.handle)
		return extent_add_handle(engine, hold, record->locker.handle) ? OK : ERR_NO_MEMORY;
	if (record->kind == PART_RANGE && record->keeps)
		return gain_restore(engine, claim_extent(hold), record);
	if (change.locks &&
		(!extent_differs(hold, &change) ||
			(hold->state == CLAIM_HELD && !file_has_room(hold, change.range))))
		return ERR_CORRUPT;
	return extent_change_ranges(engine, hold, &change);
}

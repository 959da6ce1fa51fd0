/* See range_change.h. */
#include "range_change.h"

#include "core/base/precondition.h"
#include "core/state/denial.h"
#include "core/state/state.h"

#define TRIMS_OWED_MAX 4096 /* see may_owe() */

/* Changes the bytes of a hold and logs that, unless they stay the same. Returns as extent_change_ranges() does. */
static enum err hold_change_ranges(struct engine *engine, struct claim *hold,
	const struct range_change *change, struct effects *fx)
{
	if (!extent_differs(hold, change))
		return OK;
	const enum err err = extent_change_ranges(engine, hold, change);

	if (err != OK)
		return err;
	struct record *record = claim_record(
		hold, fx, change->locks ? RECORD_CONVERT : RECORD_UNLOCK, &engine->now);

	record_set_range(record, change->range);
	record->locker.handle = change->handle;
	return OK;
}

/* Fills `gain` with what a request adds to `held`, as extent::gain has it. Returns false if there is no memory. */
static bool gain_find(struct engine *engine, struct range_set *gain, const struct range_set *held,
	struct range asked)
{
	struct range rest = {asked.start, asked.tail, MODE_EXCLUSIVE};
	bool fits = ranges_paint(engine, gain, rest, true);
	const struct range *met;

	while (fits && rest.start <= range_last(rest) && (met = ranges_clash(held, rest))) {
		const struct range both = {met->start > rest.start ? met->start : rest.start,
			met->tail > rest.tail ? met->tail : rest.tail, met->mode};

		fits = ranges_paint(
			engine, gain, both, met->mode == MODE_SHARED && asked.mode != MODE_SHARED);
		rest.start = range_last(both) + 1;
	}
	return fits;
}

enum err hold_extend(
	struct engine *engine, struct claim *hold, const struct claim *claim, struct effects *fx)
{
	struct extent *extent = claim_extent(hold);
	const bool parts = hold->partial || claim->partial;
	const uint64_t handle = claim_locker(claim)->handle;
	const struct range_change change = {.range = claim_range(claim),
		.locks = true,
		.handle = parts && !extent_has_handle(hold, handle) ? handle : 0};
	struct range_set gain = {0};
	enum err err = ERR_NO_MEMORY;

	precondition(hold->kind == claim->kind);
	if (!parts || !hold->process.host ||
		gain_find(engine, &gain, &extent->ranges, change.range))
		err = hold_change_ranges(engine, hold, &change, fx);
	ranges_finish(err == OK ? &extent->gain : &gain);
	if (err == OK) {
		extent->gain = gain;
		extent->gained_by = claim->id;
	}
	return err;
}

/* Returns false if a single host cannot owe its log this unlock too. The limits bound the unlocks that end a range, but
 * a range can be shortened without end. */
static bool may_owe(
	struct engine *engine, const struct claim *hold, const struct range_change *change)
{
	const struct range_set *ranges = &claim_extent(hold)->ranges;
	const struct range_splice splice = range_splice_plan(ranges, change->range, false);

	return hold->process.host || !range_splice_changes(ranges, &splice) ||
		range_splice_count(ranges, &splice) < ranges->count ||
		engine->trims_owed++ < TRIMS_OWED_MAX;
}

void hold_trim(
	struct engine *engine, struct claim *hold, const struct event *event, struct effects *fx)
{
	const struct range_change change = {.range = range_of(&event->locker, MODE_EXCLUSIVE)};
	const struct actor who = {
		.process = hold->process, .uid = hold->user->uid, .owner = hold->owner};
	enum err err = OK;

	if (event->unlogged && !may_owe(engine, hold, &change))
		err = ERR_LOG;
	else if (engine->settings.rules > 1)
		err = hold_change_ranges(engine, hold, &change, fx);
	if (err == OK)
		ranges_finish(&claim_extent(hold)->gain);
	if (err == ERR_LIMIT)
		deny(engine, hold->link[0].lock->name, &who, REASON_LIMIT,
			limit_member(LIMIT_HOLDS), fx);
	effects_answer(fx, event->request, event->id, err);
}

void gain_withdraw(struct engine *engine, uint64_t id)
{
	precondition(!engine->withdrawn);
	for (struct tree_node *n = tree_first(&engine->file_locks); n; n = tree_next(n))
		list_each(item, following, &container_of(n, struct lock, by_file)->holders) {
			const struct extent *extent = claim_extent(claim_at(item));

			if (extent->gain.count && extent->gained_by == id)
				engine->withdrawn = claim_at(item)->id;
		}
}

/* Takes back the last range of a gain. Without memory the engine is starved, and its host replaces it. */
static void piece_return(struct engine *engine, struct claim *hold, struct effects *fx)
{
	struct range_set *gain = &claim_extent(hold)->gain;
	const struct range piece = ranges_of(gain)[--gain->count];

	hold_change_ranges(engine, hold,
		&(struct range_change){
			.range = piece, .locks = piece.mode == MODE_SHARED, .final = true},
		fx);
}

void gain_return(struct engine *engine, struct effects *fx)
{
	struct claim *hold = engine->withdrawn ? claim_find(engine, engine->withdrawn) : NULL;

	precondition(!hold || hold_is_on_file(hold->kind));
	while (hold && claim_extent(hold)->gain.count && effects_room(fx))
		piece_return(engine, hold, fx);
	if (!hold || !claim_extent(hold)->gain.count)
		engine->withdrawn = 0;
}

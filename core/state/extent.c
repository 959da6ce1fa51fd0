/* See extent.h. */
#include "extent.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/precondition.h"
#include "index.h"
#include "state.h"

static void partial_set(struct claim *claim, bool partial)
{
	precondition(!claim->partial || claim->link[0].lock->partial > 0);
	claim->link[0].lock->partial += (unsigned)partial - claim->partial;
	claim->partial = partial;
}

static uint32_t extra_of(uint32_t ranges, uint32_t handles)
{
	return ranges - (ranges > 0) + handles;
}

static void extra_set(struct engine *engine, struct claim *hold, uint32_t extra)
{
	precondition(hold->user->has[LIMIT_HOLDS] >= claim_extent(hold)->extra);
	user_add(engine, hold->user, LIMIT_HOLDS, (int)(extra - claim_extent(hold)->extra));
	claim_extent(hold)->extra = extra;
}

/* Updates all that follows from the ranges of a hold. */
static void extent_changed(struct engine *engine, struct claim *hold)
{
	const struct extent *extent = claim_extent(hold);
	const bool writes = ranges_clash(&extent->ranges, (struct range){.mode = MODE_SHARED});

	precondition(hold_is_on_file(hold->kind) && hold->links == 1);
	hold->mode = writes ? MODE_EXCLUSIVE : MODE_SHARED;
	partial_set(hold, !ranges_are_whole(&extent->ranges));
	extra_set(engine, hold, extra_of(extent->ranges.count, extent->n_handles));
	lock_touch(engine, hold->link[0].lock);
}

void extent_init(struct claim *claim)
{
	*claim_extent(claim) = (struct extent){0};
	list_init(&claim_extent(claim)->converted);
	list_init(&claim_extent(claim)->blocked);
	partial_set(claim, range_is_part(claim_range(claim)));
}

void extent_grant(struct engine *engine, struct claim *claim)
{
	precondition(claim_extent(claim)->ranges.count == 0 && !claim_is_blocked(claim));
	claim_extent(claim)->ranges = (struct range_set){.count = 1, .one = claim_range(claim)};
	extent_changed(engine, claim);
}

static void fallback_forget(struct extent *extent)
{
	ranges_finish(&extent->fallback);
	list_remove(&extent->converted);
}

void extent_finish(struct engine *engine, struct claim *claim)
{
	struct extent *extent = claim_extent(claim);

	index_leave(&claim->link[0]);
	partial_set(claim, false);
	extra_set(engine, claim, 0);
	fallback_forget(extent);
	ranges_finish(&extent->ranges);
	ranges_finish(&extent->gain);
	free(extent->handles);
}

void extent_clear(struct engine *engine, struct claim *hold)
{
	precondition(hold->state == CLAIM_HELD && hold->kind == HOLD_FCNTL);
	index_leave(&hold->link[0]);
	ranges_finish(&claim_extent(hold)->ranges);
	extent_changed(engine, hold);
}

bool extent_has_handle(const struct claim *hold, uint64_t handle)
{
	const struct extent *extent = claim_extent(hold);

	for (uint32_t i = 0; i < extent->n_handles; i++)
		if (extent->handles[i] == handle)
			return true;
	return claim_locker(hold)->handle == handle;
}

bool extent_add_handle(struct engine *engine, struct claim *hold, uint64_t handle)
{
	struct extent *extent = claim_extent(hold);
	uint64_t *more = engine_alloc(engine, (extent->n_handles + 1) * sizeof(*more));

	if (!more)
		return false;
	if (extent->handles)
		memcpy(more, extent->handles, extent->n_handles * sizeof(*more));
	free(extent->handles);
	extent->handles = more;
	more[extent->n_handles++] = handle;
	extent_changed(engine, hold);
	return true;
}

bool extent_differs(const struct claim *hold, const struct range_change *change)
{
	const struct range_set *ranges = &claim_extent(hold)->ranges;
	const struct range_splice splice = range_splice_plan(ranges, change->range, change->locks);

	return change->handle || range_splice_changes(ranges, &splice);
}

/* Keeps the fallback right for a change that comes next. Returns false if there is no memory. */
static bool fallback_follow(
	struct engine *engine, struct extent *extent, const struct range_change *change)
{
	if (!list_empty(&extent->converted))
		return change->locks ||
			ranges_paint(engine, &extent->fallback, change->range, false);
	if (!change->locks || change->final)
		return true;
	if (!ranges_copy(engine, &extent->fallback, &extent->ranges))
		return false;
	extent->fallback_handles = extent->n_handles;
	list_add_before(&engine->converted, &extent->converted);
	return true;
}

enum err extent_change_ranges(
	struct engine *engine, struct claim *hold, const struct range_change *change)
{
	struct extent *extent = claim_extent(hold);
	const struct range_splice splice =
		range_splice_plan(&extent->ranges, change->range, change->locks);
	const uint32_t count = range_splice_count(&extent->ranges, &splice);
	const uint32_t extra = extra_of(count, extent->n_handles + (change->handle != 0));

	precondition(hold->token != 0);
	precondition(hold->state == CLAIM_HELD || !change->locks || change->final);
	if (!change->final && extra > extent->extra &&
		!user_may(engine, hold->user, LIMIT_HOLDS, extra - extent->extra))
		return ERR_LIMIT;
	if (!ranges_reserve(engine, &extent->ranges, count) ||
		!fallback_follow(engine, extent, change) ||
		(change->handle && !extent_add_handle(engine, hold, change->handle)))
		return ERR_NO_MEMORY;
	index_ranges_leave(&hold->link[0], splice.from, splice.to - splice.from);
	range_splice_apply(&extent->ranges, &splice);
	index_ranges_enter(&hold->link[0], splice.from, splice.count);
	extent_changed(engine, hold);
	return OK;
}

void extent_undo(struct engine *engine, struct claim *hold)
{
	struct extent *extent = claim_extent(hold);
	const struct range_set undone = extent->ranges;

	if (list_empty(&extent->converted))
		return;
	precondition(extent->fallback_handles <= extent->n_handles);
	index_leave(&hold->link[0]);
	extent->ranges = extent->fallback;
	extent->n_handles = extent->fallback_handles;
	extent->fallback = undone;
	fallback_forget(extent);
	extent_changed(engine, hold);
}

void extents_commit(struct engine *engine)
{
	while (!list_empty(&engine->converted))
		fallback_forget(container_of(engine->converted.next, struct extent, converted));
}

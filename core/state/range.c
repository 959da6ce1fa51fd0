/* See range.h. */
#include "range.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/precondition.h"
#include "state.h"

#define ROOM_MIN 4

bool range_ok(const struct locker *locker, enum hold_kind kind)
{
	if (kind != HOLD_FCNTL)
		return !locker->start && !locker->tail;
	return locker->tail <= INT64_MAX && locker->start <= INT64_MAX - locker->tail;
}

bool ranges_are_whole(const struct range_set *set)
{
	return set->count == 1 && !range_is_part(ranges_of(set)[0]);
}

/* Returns the index of the first range that does not end before a byte, or the count. */
static uint32_t ranges_seek(const struct range_set *set, uint64_t byte)
{
	uint32_t low = 0, high = set->count;

	while (low < high) {
		const uint32_t middle = low + (high - low) / 2;

		if (range_last(ranges_of(set)[middle]) < byte)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

const struct range *ranges_clash(const struct range_set *set, struct range range)
{
	const struct range *all = ranges_of(set);

	for (uint32_t i = ranges_seek(set, range.start);
		i < set->count && all[i].start <= range_last(range); i++)
		if (all[i].mode != MODE_SHARED || range.mode != MODE_SHARED)
			return &all[i];
	return NULL;
}

bool ranges_cover(const struct range_set *set, struct range range)
{
	const struct range *all = ranges_of(set);
	uint64_t next = range.start;

	for (uint32_t i = ranges_seek(set, next); i < set->count && all[i].start <= next; i++)
		next = range_last(all[i]) + 1;
	return next > range_last(range);
}

/* Appends a piece, or lets the one before it grow. */
static void piece_add(struct range_splice *splice, struct range piece)
{
	struct range *last = splice->count ? &splice->pieces[splice->count - 1] : NULL;

	precondition(piece.start <= range_last(piece));
	precondition(!last || range_last(*last) < piece.start);
	if (last && last->mode == piece.mode && range_last(*last) + 1 == piece.start)
		last->tail = piece.tail;
	else
		splice->pieces[splice->count++] = piece;
}

/* The splice includes the ranges that only touch `range`, since they may merge with it. */
struct range_splice range_splice_plan(const struct range_set *set, struct range range, bool locks)
{
	const struct range *all = ranges_of(set);
	const uint64_t after = range_last(range) + 1;
	struct range_splice splice = {.from = ranges_seek(set, range.start - (range.start > 0))};

	for (splice.to = splice.from; splice.to < set->count && all[splice.to].start <= after;)
		splice.to++;
	const bool meets = splice.from < splice.to;

	if (meets && all[splice.from].start < range.start)
		piece_add(&splice,
			(struct range){all[splice.from].start, INT64_MAX - (range.start - 1),
				all[splice.from].mode});
	if (locks)
		piece_add(&splice, range);
	if (meets && all[splice.to - 1].tail < range.tail)
		piece_add(&splice,
			(struct range){after, all[splice.to - 1].tail, all[splice.to - 1].mode});
	return splice;
}

uint32_t range_splice_count(const struct range_set *set, const struct range_splice *splice)
{
	return set->count - (splice->to - splice->from) + splice->count;
}

bool range_splice_changes(const struct range_set *set, const struct range_splice *splice)
{
	const struct range *old = ranges_of(set) + splice->from, *new = splice->pieces;
	bool same = splice->count == splice->to - splice->from;

	for (uint32_t i = 0; same && i < splice->count; i++)
		same = old[i].start == new[i].start &&old[i].tail == new[i].tail &&old[i].mode ==
			new[i].mode;
	return !same;
}

/* Gives back room that is mostly unused: the limits count only the ranges. */
static void ranges_shrink(struct range_set *set)
{
	const uint32_t room = 2 * set->count + ROOM_MIN;
	struct range *fewer =
		set->room > 2 * room ? realloc(set->many, room * sizeof(*fewer)) : NULL;

	if (fewer) {
		set->many = fewer;
		set->room = room;
	}
}

void range_splice_apply(struct range_set *set, const struct range_splice *splice)
{
	struct range *all = set->many ? set->many : &set->one;

	precondition(splice->from <= splice->to && splice->to <= set->count);
	precondition(range_splice_count(set, splice) <= (set->many ? set->room : 1));
	precondition(!splice->count || !splice->from ||
		range_last(all[splice->from - 1]) < splice->pieces[0].start);
	precondition(!splice->count || splice->to == set->count ||
		range_last(splice->pieces[splice->count - 1]) < all[splice->to].start);
	memmove(all + splice->from + splice->count, all + splice->to,
		(set->count - splice->to) * sizeof(*all));
	memcpy(all + splice->from, splice->pieces, splice->count * sizeof(*all));
	set->count = range_splice_count(set, splice);
	ranges_shrink(set);
}

bool ranges_reserve(struct engine *engine, struct range_set *set, uint32_t count)
{
	const uint32_t room = count + count / 2 + ROOM_MIN;
	struct range *more;

	if (count <= 1 || count <= set->room)
		return true;
	if (!(more = engine_alloc(engine, room * sizeof(*more))))
		return false;
	memcpy(more, ranges_of(set), set->count * sizeof(*more));
	free(set->many);
	set->many = more;
	set->room = room;
	return true;
}

bool ranges_paint(struct engine *engine, struct range_set *set, struct range range, bool locks)
{
	const struct range_splice splice = range_splice_plan(set, range, locks);
	const bool fits = ranges_reserve(engine, set, range_splice_count(set, &splice));

	if (fits)
		range_splice_apply(set, &splice);
	return fits;
}

bool ranges_copy(struct engine *engine, struct range_set *copy, const struct range_set *set)
{
	precondition(copy->count == 0);
	if (!ranges_reserve(engine, copy, set->count))
		return false;
	memcpy(copy->many ? copy->many : &copy->one, ranges_of(set),
		set->count * sizeof(struct range));
	copy->count = set->count;
	return true;
}

void ranges_finish(struct range_set *set)
{
	free(set->many);
	*set = (struct range_set){0};
}

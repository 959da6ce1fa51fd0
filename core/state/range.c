/* See range.h. */
#include "range.h"

#include <stdlib.h>
#include <string.h>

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
static void piece_add(struct stroke *stroke, struct range piece)
{
	struct range *last = stroke->count ? &stroke->pieces[stroke->count - 1] : NULL;

	if (last && last->mode == piece.mode && range_last(*last) + 1 == piece.start)
		last->tail = piece.tail;
	else
		stroke->pieces[stroke->count++] = piece;
}

/* The stroke includes the ranges that only touch `range`, since they may merge with it. */
struct stroke stroke_plan(const struct range_set *set, struct range range, bool locks)
{
	const struct range *all = ranges_of(set);
	const uint64_t after = range_last(range) + 1;
	struct stroke stroke = {.from = ranges_seek(set, range.start - (range.start > 0))};

	for (stroke.to = stroke.from; stroke.to < set->count && all[stroke.to].start <= after;)
		stroke.to++;
	const bool meets = stroke.from < stroke.to;

	if (meets && all[stroke.from].start < range.start)
		piece_add(&stroke,
			(struct range){all[stroke.from].start, INT64_MAX - (range.start - 1),
				all[stroke.from].mode});
	if (locks)
		piece_add(&stroke, range);
	if (meets && all[stroke.to - 1].tail < range.tail)
		piece_add(&stroke,
			(struct range){after, all[stroke.to - 1].tail, all[stroke.to - 1].mode});
	return stroke;
}

uint32_t stroke_count(const struct range_set *set, const struct stroke *stroke)
{
	return set->count - (stroke->to - stroke->from) + stroke->count;
}

bool stroke_changes(const struct range_set *set, const struct stroke *stroke)
{
	const struct range *old = ranges_of(set) + stroke->from, *new = stroke->pieces;
	bool same = stroke->count == stroke->to - stroke->from;

	for (uint32_t i = 0; same && i < stroke->count; i++)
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

void stroke_apply(struct range_set *set, const struct stroke *stroke)
{
	struct range *all = set->many ? set->many : &set->one;

	memmove(all + stroke->from + stroke->count, all + stroke->to,
		(set->count - stroke->to) * sizeof(*all));
	memcpy(all + stroke->from, stroke->pieces, stroke->count * sizeof(*all));
	set->count = stroke_count(set, stroke);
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
	const struct stroke stroke = stroke_plan(set, range, locks);
	const bool fits = ranges_reserve(engine, set, stroke_count(set, &stroke));

	if (fits)
		stroke_apply(set, &stroke);
	return fits;
}

bool ranges_copy(struct engine *engine, struct range_set *copy, const struct range_set *set)
{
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

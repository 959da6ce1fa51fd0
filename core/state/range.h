/* Implements a set of byte ranges, each shared or exclusive. The ranges are sorted and do not overlap. Adjacent ranges
 * with the same mode are merged. */
#ifndef CORE_RANGE_H
#define CORE_RANGE_H

#include "record.h"

struct engine;

/* A zeroed struct is the empty set. A set with a single range needs no allocation. */
struct range_set {
	uint32_t count, room;
	struct range *many; /* heap array with capacity `room`, or NULL if the set uses `one` */
	struct range one;
};

/* A planned edit of a set: the first `count` of `pieces` replace the set's ranges at indexes `from` to `to` - 1. */
struct range_splice {
	uint32_t from, to, count;
	struct range pieces[3];
};

/* Returns the offset of the last byte of a range. */
static inline uint64_t range_last(struct range range)
{
	return INT64_MAX - range.tail;
}

/* Returns true if a range is not the whole file. */
static inline bool range_is_part(struct range range)
{
	return range.start || range.tail;
}

/* Returns the byte range that `locker` asks for, with the given mode. */
static inline struct range range_of(const struct locker *locker, enum mode mode)
{
	return (struct range){locker->start, locker->tail, mode};
}

/* Returns true if the locker's byte range is valid for this kind of lock. Only fcntl(2) can lock part of a file. */
bool range_ok(const struct locker *locker, enum hold_kind kind);

/* Returns the set's ranges as an array of `set->count` elements. */
static inline const struct range *ranges_of(const struct range_set *set)
{
	return set->many ? set->many : &set->one;
}

/* Returns true if a set is one range over the whole file. */
bool ranges_are_whole(const struct range_set *set);

/* Returns the set's first range that conflicts with `range`, or NULL. Two ranges conflict if they overlap and at least
 * one is exclusive. */
const struct range *ranges_clash(const struct range_set *set, struct range range);

/* Returns true if the set contains every byte of `range`, in either mode. */
bool ranges_cover(const struct range_set *set, struct range range);

/* Computes the edit that locks `range` in its mode, or unlocks `range` if `locks` is false. The set is not changed. */
struct range_splice range_splice_plan(const struct range_set *set, struct range range, bool locks);

/* Returns how many ranges the set would have after the splice. */
uint32_t range_splice_count(const struct range_set *set, const struct range_splice *splice);

/* Returns true if applying the splice would change the set. */
bool range_splice_changes(const struct range_set *set, const struct range_splice *splice);

/* Applies the splice to the set. The caller must first make room for the result with ranges_reserve(). */
void range_splice_apply(struct range_set *set, const struct range_splice *splice);

/* Grows the set's capacity to at least `count` ranges. Returns false if there is no memory. */
bool ranges_reserve(struct engine *engine, struct range_set *set, uint32_t count);

/* Locks `range` in the set, or unlocks `range` if `locks` is false. Returns false if there is no memory. */
bool ranges_paint(struct engine *engine, struct range_set *set, struct range range, bool locks);

/* Copies the ranges of `set` into `copy`, which must be empty. Returns false if there is no memory. */
bool ranges_copy(struct engine *engine, struct range_set *copy, const struct range_set *set);

/* Empties a set and frees its memory. */
void ranges_finish(struct range_set *set);

#endif

/* See spread.h. */
#include "spread.h"

#include <stdlib.h>
#include <string.h>

#define EXACT_BITS 7

/* Returns the lowest value of the bucket of `ms`. */
static uint64_t bucket_floor(uint64_t ms)
{
	const int excess = 64 - __builtin_clzll(ms | 1) - EXACT_BITS;

	return excess > 0 ? ms >> excess << excess : ms;
}

/* Returns the index of the first bucket that reaches `floor`. */
static uint32_t bucket_seek(const struct spread *spread, uint64_t floor)
{
	uint32_t low = 0, high = spread->used;

	while (low < high) {
		const uint32_t middle = low + (high - low) / 2;

		if (spread->buckets[middle].max_ms < floor)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static bool bucket_insert(struct spread *spread, uint32_t at)
{
	if (spread->used == spread->room) {
		const uint32_t room = spread->room * 2 + 1;
		struct bucket *buckets = reallocarray(spread->buckets, room, sizeof(*buckets));

		if (!buckets)
			return false;
		spread->buckets = buckets;
		spread->room = room;
	}
	memmove(spread->buckets + at + 1, spread->buckets + at,
		(spread->used++ - at) * sizeof(*spread->buckets));
	spread->buckets[at] = (struct bucket){0};
	return true;
}

void spread_finish(struct spread *spread)
{
	free(spread->buckets);
	*spread = (struct spread){0};
}

bool spread_add(struct spread *spread, uint64_t ms)
{
	const uint64_t floor = bucket_floor(ms);
	const uint32_t at = bucket_seek(spread, floor);
	const bool known = at < spread->used && bucket_floor(spread->buckets[at].max_ms) == floor;

	if (!known && !bucket_insert(spread, at))
		return false;
	if (ms > spread->buckets[at].max_ms)
		spread->buckets[at].max_ms = ms;
	spread->buckets[at].count++;
	spread->count++;
	spread->total_ms += ms;
	return true;
}

void spread_add_open(struct spread *spread, uint64_t ms)
{
	spread->open++;
	spread->open_ms += ms;
	if (ms > spread->oldest_ms)
		spread->oldest_ms = ms;
}

uint64_t spread_percentile(const struct spread *spread, unsigned percent)
{
	const uint64_t rank = (spread->count * percent + 99) / 100;
	uint64_t seen = 0;

	for (uint32_t i = 0; i < spread->used; i++)
		if ((seen += spread->buckets[i].count) >= rank)
			return spread->buckets[i].max_ms;
	return 0;
}

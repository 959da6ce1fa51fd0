/* See histogram.h. */
#include "histogram.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/number.h"

#define EXACT_BITS 7

/* Returns the lowest value of the bucket of `ms`. */
static uint64_t bucket_floor(uint64_t ms)
{
	const int excess = 64 - __builtin_clzll(ms | 1) - EXACT_BITS;

	return excess > 0 ? ms >> excess << excess : ms;
}

/* Returns the index of the first bucket whose largest value is at least `floor`, or histogram::used if there is
 * none. */
static uint32_t bucket_seek(const struct histogram *histogram, uint64_t floor)
{
	uint32_t low = 0, high = histogram->used;

	while (low < high) {
		const uint32_t middle = low + (high - low) / 2;

		if (histogram->buckets[middle].max_ms < floor)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static bool bucket_insert(struct histogram *histogram, uint32_t at)
{
	if (histogram->used == histogram->room) {
		const uint32_t room = histogram->room * 2 + 1;
		struct bucket *buckets = reallocarray(histogram->buckets, room, sizeof(*buckets));

		if (!buckets)
			return false;
		histogram->buckets = buckets;
		histogram->room = room;
	}
	memmove(histogram->buckets + at + 1, histogram->buckets + at,
		(histogram->used++ - at) * sizeof(*histogram->buckets));
	histogram->buckets[at] = (struct bucket){0};
	return true;
}

void histogram_finish(struct histogram *histogram)
{
	free(histogram->buckets);
	*histogram = (struct histogram){0};
}

bool histogram_add(struct histogram *histogram, uint64_t ms)
{
	const uint64_t floor = bucket_floor(ms);
	const uint32_t at = bucket_seek(histogram, floor);
	const bool known =
		at < histogram->used && bucket_floor(histogram->buckets[at].max_ms) == floor;

	if (!known && !bucket_insert(histogram, at))
		return false;
	if (ms > histogram->buckets[at].max_ms)
		histogram->buckets[at].max_ms = ms;
	histogram->buckets[at].count++;
	histogram->count++;
	histogram->total_ms += ms;
	return true;
}

void histogram_add_open(struct histogram *histogram, uint64_t ms)
{
	histogram->open++;
	histogram->open_ms += ms;
	if (ms > histogram->oldest_ms)
		histogram->oldest_ms = ms;
}

uint64_t histogram_percentile(const struct histogram *histogram, unsigned percent)
{
	const uint64_t rank = percentile_rank(histogram->count, percent);
	uint64_t seen = 0;

	for (uint32_t i = 0; i < histogram->used; i++)
		if ((seen += histogram->buckets[i].count) >= rank)
			return histogram->buckets[i].max_ms;
	return 0;
}

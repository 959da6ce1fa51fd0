/* See histogram.h. The range from one power of two to the next is divided into HISTOGRAM_STEPS buckets. */
#include "histogram.h"

#include <sys/param.h>

#include "core/base/number.h"

static int bucket_of(int64_t us)
{
	int first = 0;

	for (; us >= 2 * HISTOGRAM_STEPS; us /= 2)
		first += HISTOGRAM_STEPS;
	return MIN(first + (int)us, HISTOGRAM_BUCKETS - 1);
}

static int64_t bucket_end(int bucket)
{
	int64_t width = 1;

	for (; bucket >= 2 * HISTOGRAM_STEPS; bucket -= HISTOGRAM_STEPS)
		width *= 2;
	return (bucket + 1) * width - 1;
}

void histogram_add(struct histogram *histogram, int64_t us)
{
	histogram->buckets[bucket_of(us)]++;
	histogram->count++;
	histogram->sum_us += us;
	histogram->max_us = MAX(histogram->max_us, us);
}

int64_t histogram_percentile(const struct histogram *histogram, int percent)
{
	const int64_t rank = (int64_t)percentile_rank(histogram->count, percent);
	int bucket = 0;

	for (int64_t seen = histogram->buckets[0]; seen < rank;)
		seen += histogram->buckets[++bucket];
	return MIN(bucket_end(bucket), histogram->max_us);
}

int64_t histogram_within(const struct histogram *histogram, int64_t us)
{
	int64_t count = 0;

	for (int bucket = bucket_of(us); bucket >= 0; bucket--)
		count += histogram->buckets[bucket];
	return count;
}

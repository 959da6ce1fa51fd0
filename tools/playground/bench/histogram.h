/* Counts latencies, in microseconds, in a histogram whose buckets are accurate to 1%. */
#ifndef PLAYGROUND_BENCH_HISTOGRAM_H
#define PLAYGROUND_BENCH_HISTOGRAM_H

#include <stdint.h>

enum { HISTOGRAM_STEPS = 128, HISTOGRAM_BUCKETS = 26 * HISTOGRAM_STEPS };

/* All zero is empty. */
struct histogram {
	int64_t count, sum_us, max_us, buckets[HISTOGRAM_BUCKETS];
};

/* Adds a latency, which is not negative. */
void histogram_add(struct histogram *histogram, int64_t us);

/* Returns a percentile, rounded up to the end of its bucket. */
int64_t histogram_percentile(const struct histogram *histogram, int percent);

/* Returns the number of latencies up to the bucket of `us`. */
int64_t histogram_within(const struct histogram *histogram, int64_t us);

#endif

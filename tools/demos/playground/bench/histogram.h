/* Counts latencies, in microseconds, in a histogram whose buckets are accurate to 1%. */
#ifndef PLAYGROUND_BENCH_HISTOGRAM_H
#define PLAYGROUND_BENCH_HISTOGRAM_H

#include <stdint.h>

enum { HISTOGRAM_STEPS = 128, HISTOGRAM_BUCKETS = 26 * HISTOGRAM_STEPS };

/* A histogram of latencies. A zeroed struct is an empty histogram. */
struct histogram {
	int64_t count, sum_us, max_us, buckets[HISTOGRAM_BUCKETS];
};

/* Counts a latency of `us` microseconds, which must not be negative. */
void histogram_add(struct histogram *histogram, int64_t us);

/* Returns the latency at the given percentile, in microseconds, rounded up to the upper bound of its bucket. */
int64_t histogram_percentile(const struct histogram *histogram, int percent);

/* Returns how many latencies are in the bucket that contains `us` or in a lower one. */
int64_t histogram_within(const struct histogram *histogram, int64_t us);

#endif

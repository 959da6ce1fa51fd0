/* A histogram of durations in bounded memory, with 64 buckets for each power of two.
 *
 * Only buckets in use are stored: at most 1,700 for durations up to 30 days. Each bucket keeps its largest value, so a
 * percentile is a duration that really occurred. A percentile is exact below 128 ms, and otherwise less than 1/64 too
 * high. */
#ifndef TOOLS_STATS_HISTOGRAM_H
#define TOOLS_STATS_HISTOGRAM_H

#include <stdbool.h>
#include <stdint.h>

/* A zeroed struct is an empty histogram. */
struct histogram {
	struct bucket {
		uint64_t max_ms, count;
	} * buckets; /* heap array, sorted by duration */
	uint32_t used, room;
	uint64_t count, total_ms;          /* number and sum of the finished durations */
	uint64_t open, open_ms, oldest_ms; /* number, sum and maximum of the unfinished durations */
};

/* Frees the buckets and leaves the histogram empty. */
void histogram_finish(struct histogram *histogram);

/* Adds the duration of a finished wait or hold. Returns false if there is no memory. */
bool histogram_add(struct histogram *histogram, uint64_t ms);

/* Adds the duration so far of an unfinished wait or hold. Percentiles ignore such durations. */
void histogram_add_open(struct histogram *histogram, uint64_t ms);

/* Returns a percentile of the finished durations: 50 gives the median, 100 the maximum. Returns 0 if there are none. */
uint64_t histogram_percentile(const struct histogram *histogram, unsigned percent);

#endif

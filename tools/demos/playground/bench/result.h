/* Keeps the results of a benchmark run, and formats them as JSON and as text. */
#ifndef PLAYGROUND_BENCH_RESULT_H
#define PLAYGROUND_BENCH_RESULT_H

#include <cjson/cJSON.h>

#include "plan.h"
#include "playground/nodes/board.h"

enum bench_state {
	BENCH_PREPARING,
	BENCH_RUNNING,
	BENCH_CLEANING,
	BENCH_FINISHED,
	BENCH_STOPPED,
	BENCH_FAILED
};

enum { HISTOGRAM_STEPS = 128, HISTOGRAM_BUCKETS = 26 * HISTOGRAM_STEPS };

/* A histogram of latencies in microseconds. The range from one power of two to the next is divided into HISTOGRAM_STEPS buckets,
 * so they are accurate to 1%. A zeroed struct is an empty histogram. */
struct histogram {
	int64_t count, sum_us, max_us, buckets[HISTOGRAM_BUCKETS];
};

/* Statistics of the benchmark's requests during one period of time. */
struct tally {
	int64_t us;
	/* Totals for the requests that succeeded in this period. */
	int64_t ops, bytes_sent, bytes_received;
	struct histogram latency;
};

struct result {
	unsigned run;
	enum bench_state state;
	struct plan plan;
	struct tally total, recent;
	/* Counts of successful requests, including those answered after the run's time was up. */
	int64_t reads, writes, by_node[NODES];
	int64_t errors;
	int64_t unsent;    /* requests that were due during the run, but were never sent */
	char trouble[160]; /* the message about the latest failure */
};

/* Counts a latency of `us` microseconds, which must not be negative. */
void histogram_add(struct histogram *histogram, int64_t us);

/* Returns the benchmark's state and figures as JSON for the HTTP API. The caller deletes the JSON. */
cJSON *result_json(const struct result *result);

/* Prints one line of progress, with the figures since the previous such line. */
void result_print_progress(const struct result *result);

/* Prints the figures of the whole benchmark run, and explains how they were measured. */
void result_print(const struct result *result);

#endif

/* Formats the results of a benchmark run as JSON and as text. */
#ifndef PLAYGROUND_BENCH_RESULT_H
#define PLAYGROUND_BENCH_RESULT_H

#include <cjson/cJSON.h>

#include "histogram.h"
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

/* Returns the benchmark's state and figures as JSON for the HTTP API. The caller deletes the JSON. */
cJSON *result_json(const struct result *result);

/* Prints one line of progress, with the figures since the previous such line. */
void result_print_progress(const struct result *result);

/* Prints the figures of the whole benchmark run, and explains how they were measured. */
void result_print(const struct result *result);

#endif

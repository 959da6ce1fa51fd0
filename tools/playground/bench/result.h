/* The figures of a benchmark run, as JSON and as text. */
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

/* The requests of a span of time. */
struct tally {
	int64_t us;
	int64_t ops, bytes_sent, bytes_received; /* of those that succeeded within the span */
	struct histogram latency;
};

struct result {
	unsigned run;
	enum bench_state state;
	struct plan plan;
	struct tally total, recent;
	int64_t reads, writes, by_node[NODES]; /* all successes, also those after the end */
	int64_t errors;
	int64_t unsent;    /* requests that were planned before the end, but never sent */
	char trouble[160]; /* the latest failure */
};

/* Returns the status of the API, which the caller deletes. */
cJSON *result_json(const struct result *result);

/* Prints one line about the recent span. */
void result_print_progress(const struct result *result);

/* Prints the figures of the whole run, and the method. */
void result_print(const struct result *result);

#endif

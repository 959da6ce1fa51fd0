/* Generates the benchmark's load: sends requests to the playground's nodes, and measures their latency. */
#ifndef PLAYGROUND_BENCH_LOAD_H
#define PLAYGROUND_BENCH_LOAD_H

#include "result.h"

/* Runs the plan of `result` until its end or a stop, and waits for the last replies.
 * It fills in the figures, and calls `progress` twice a second. */
void load_run(struct result *result, void (*progress)(const struct result *result));

#endif

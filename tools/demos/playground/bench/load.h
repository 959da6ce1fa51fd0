/* Generates the benchmark's load: sends requests to the playground's nodes, and measures their latency. */
#ifndef PLAYGROUND_BENCH_LOAD_H
#define PLAYGROUND_BENCH_LOAD_H

#include "result.h"

/* Runs the benchmark with the settings in `result->plan`, until its time is up or shared_stop() is called. Then waits for
 * the outstanding replies. It stores the measurements in `result`, and calls `progress` twice a second. */
void load_run(struct result *result, void (*progress)(const struct result *result));

#endif

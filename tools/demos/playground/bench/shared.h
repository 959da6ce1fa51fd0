/* Shares the status of the latest benchmark run through a memory-mapped file. The process that generates the load writes
 * the file, and all nodes read it. */
#ifndef PLAYGROUND_BENCH_SHARED_H
#define PLAYGROUND_BENCH_SHARED_H

#include <stdbool.h>

#include <cjson/cJSON.h>

/* Maps the file with the benchmark's status. Call board_open() first. Returns false after a message on failure. */
bool shared_open(void);

/* Reserves the benchmark for this process until it exits. Returns the number of the new run, or 0 if another process is
 * running a benchmark. */
unsigned shared_claim(void);

/* Publishes `status` as the benchmark's current status, and deletes the JSON. */
void shared_write(cJSON *status);

/* Returns the benchmark's status as JSON, which the caller deletes. If the benchmark's process has crashed, the state is
 * "failed". */
cJSON *shared_read(void);

/* Adds the array "samples" to `status`, with the benchmark's periodic measurements from number `from` on. Each is
 * [elapsed seconds, operations per second, p99 latency in ms]. */
void shared_add_samples(cJSON *status, unsigned from);

/* Asks the running benchmark to stop. A signal handler may call it. */
void shared_stop(void);

/* Returns true if any process has called shared_stop() during this benchmark run. */
bool shared_stopping(void);

#endif

/* Shares the status of the latest benchmark run through a memory-mapped file. The process that generates the load writes
 * the file, and all nodes read it. */
#ifndef PLAYGROUND_BENCH_SHARED_H
#define PLAYGROUND_BENCH_SHARED_H

#include <stdbool.h>

#include <cjson/cJSON.h>

/* Maps the file, after board_open(). Returns false after a message. */
bool shared_open(void);

/* Makes this process the only generator until it ends. Returns the run's number, or 0 if there
 * is a generator already. */
unsigned shared_claim(void);

/* Replaces the status, and deletes `status`. */
void shared_write(cJSON *status);

/* Returns the status, which the caller deletes. A run whose generator has crashed is "failed". */
cJSON *shared_read(void);

/* Adds the run's `samples` from the index `from` on: [elapsed_secs, ops_per_sec, p99 in ms]. */
void shared_add_samples(cJSON *status, unsigned from);

/* Asks the generator to stop. A signal handler may call it. */
void shared_stop(void);

/* Returns true after shared_stop(). */
bool shared_stopping(void);

#endif

/* Runs jobs in a background thread, one at a time. The caller can wait for a job with a deadline. */
#ifndef FS_WORKER_H
#define FS_WORKER_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

struct worker {
	pthread_mutex_t mutex;
	pthread_cond_t changed;
	pthread_t thread;
	void (*job)(void *context); /* the job to run; NULL while the worker is idle */
	void *context;
	bool ending;
};

/* Starts the worker's thread, with all signals blocked. Returns false, with errno set, if that fails. */
bool worker_init(struct worker *worker);

/* Waits until the worker has finished any job, and ends its thread. */
void worker_finish(struct worker *worker);

/* Has an idle worker run job(context). The caller must not touch the job's data until worker_await() has returned true. */
void worker_start(struct worker *worker, void (*job)(void *), void *context);

/* Waits until the worker is idle. Returns false if it is still busy at `until_ns` on CLOCK_MONOTONIC, which may be 0 or NEVER. */
bool worker_await(struct worker *worker, uint64_t until_ns);

#endif

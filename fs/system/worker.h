/* A thread that does one job at a time. The thread that starts a job can wait for it with a deadline. */
#ifndef FS_WORKER_H
#define FS_WORKER_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

struct worker {
	pthread_mutex_t mutex;
	pthread_cond_t changed;
	pthread_t thread;
	void (*job)(void *context); /* NULL: it is idle */
	void *context;
	bool ending;
};

/* Starts the thread, which takes no signals. Returns false with errno set. */
bool worker_init(struct worker *worker);

/* Waits for the job, and ends the thread. */
void worker_finish(struct worker *worker);

/* Gives a job to an idle worker. All that the job uses belongs to it until worker_await() has returned true. */
void worker_start(struct worker *worker, void (*job)(void *), void *context);

/* Waits until the worker is idle. Returns false if it is still busy at `until_ns` on CLOCK_MONOTONIC, which may be 0 or NEVER. */
bool worker_await(struct worker *worker, uint64_t until_ns);

#endif

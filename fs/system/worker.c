/* See worker.h. */
#include "worker.h"

#include <errno.h>
#include <signal.h>
#include <time.h>

#include "core/base/timer.h"

static void *jobs_do(void *context)
{
	struct worker *worker = context;

	pthread_mutex_lock(&worker->mutex);
	while (worker->job || !worker->ending) {
		if (!worker->job) {
			pthread_cond_wait(&worker->changed, &worker->mutex);
			continue;
		}
		pthread_mutex_unlock(&worker->mutex);
		worker->job(worker->context);
		pthread_mutex_lock(&worker->mutex);
		worker->job = NULL;
		pthread_cond_signal(&worker->changed);
	}
	pthread_mutex_unlock(&worker->mutex);
	return NULL;
}

bool worker_init(struct worker *worker)
{
	sigset_t all, before;
	int err;

	*worker = (struct worker){
		.mutex = PTHREAD_MUTEX_INITIALIZER, .changed = PTHREAD_COND_INITIALIZER};
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	err = pthread_create(&worker->thread, NULL, jobs_do, worker);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	errno = err;
	return err == 0;
}

void worker_finish(struct worker *worker)
{
	pthread_mutex_lock(&worker->mutex);
	worker->ending = true;
	pthread_mutex_unlock(&worker->mutex);
	pthread_cond_signal(&worker->changed);
	pthread_join(worker->thread, NULL);
}

void worker_start(struct worker *worker, void (*job)(void *), void *context)
{
	pthread_mutex_lock(&worker->mutex);
	worker->job = job;
	worker->context = context;
	pthread_mutex_unlock(&worker->mutex);
	pthread_cond_signal(&worker->changed);
}

bool worker_await(struct worker *worker, uint64_t until_ns)
{
	const struct timespec until = {
		(time_t)(until_ns / 1000000000), (long)(until_ns % 1000000000)};
	int err = until_ns ? 0 : ETIMEDOUT;

	pthread_mutex_lock(&worker->mutex);
	while (worker->job && err == 0)
		err = until_ns == NEVER ? pthread_cond_wait(&worker->changed, &worker->mutex)
					: pthread_cond_clockwait(&worker->changed, &worker->mutex,
						  CLOCK_MONOTONIC, &until);
	const bool idle = !worker->job;

	pthread_mutex_unlock(&worker->mutex);
	return idle;
}

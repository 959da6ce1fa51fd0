/* See thread.h. */
#include "thread.h"

#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#define CLOSING_MAX 1024 /* most descriptors that may wait to be closed */
#define CLOSING_SHARE 16 /* at most 1/16 of the limit on open files may wait to be closed */

static struct {
	pthread_mutex_t mutex;
	bool running; /* a thread will close all of `fds` before it ends */
	int count;
	int fds[CLOSING_MAX];
} closing = {.mutex = PTHREAD_MUTEX_INITIALIZER};

bool thread_start(void *(*work)(void *), void *context)
{
	sigset_t all, before;
	pthread_t thread;
	int err;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	err = pthread_create(&thread, NULL, work, context);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	if (err == 0)
		pthread_detach(thread);
	return err == 0;
}

static void *close_all(void *context)
{
	(void)context;
	pthread_mutex_lock(&closing.mutex);
	while (closing.count > 0) {
		const int fd = closing.fds[--closing.count];

		pthread_mutex_unlock(&closing.mutex);
		close(fd);
		pthread_mutex_lock(&closing.mutex);
	}
	closing.running = false;
	pthread_mutex_unlock(&closing.mutex);
	return NULL;
}

void thread_close(int fd)
{
	bool queued;

	pthread_mutex_lock(&closing.mutex);
	if (!closing.running)
		closing.running = thread_start(close_all, NULL);
	queued = closing.running && closing.count < CLOSING_MAX &&
		closing.count < getdtablesize() / CLOSING_SHARE;
	if (queued)
		closing.fds[closing.count++] = fd;
	pthread_mutex_unlock(&closing.mutex);
	if (!queued)
		close(fd);
}

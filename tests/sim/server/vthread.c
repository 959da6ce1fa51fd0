/* Simulates the server's background threads, which sync and close files. See fs/log/local/syncer.h and
 * fs/system/thread.h. */
#include <errno.h>
#include <pthread.h>
#include <stddef.h>
#include <unistd.h>

#include "fs/system/proc/inspect.h"
#include "story.h"
#include "vcalls.h"
#include "vdisk.h"
#include "trouble.h"

#define WORK_NS (100 * MS)

int __wrap_pthread_create(
	pthread_t *thread, const pthread_attr_t *attr, void *(*work)(void *), void *context);
int __wrap_pthread_join(pthread_t thread, void **result);
int __wrap_pthread_tryjoin_np(pthread_t thread, void **result);
void __wrap_thread_close(int fd);
bool __wrap_inspect(int32_t pid, inspection *work, void *data, size_t size, struct text *more);

int __wrap_pthread_create(
	pthread_t *thread, const pthread_attr_t *attr, void *(*work)(void *), void *context)
{
	(void)attr;
	if (world->work)
		fail("the server starts a second thread");
	*thread = 0;
	world->work = work;
	world->work_context = context;
	world->work_ns = world->mono_ns;
	world->work_failed = false;
	return 0;
}

static void work_do(void)
{
	void *(*work)(void *) = world->work;

	if (!work)
		return;
	world->work = NULL;
	world->in_thread = true;
	work(world->work_context);
	world->in_thread = false;
}

/* The server learns only here that the thread's sync has failed. It may have written more lines since. */
int __wrap_pthread_join(pthread_t thread, void **result)
{
	(void)thread, (void)result;
	work_do();
	if (world->work_failed)
		log_fails();
	return 0;
}

void thread_progress(void)
{
	if (trouble_is_used() && world->mono_ns >= world->work_ns + WORK_NS)
		work_do();
}

/* The disk takes its time: once in eight calls it is done. */
int __wrap_pthread_tryjoin_np(pthread_t thread, void **result)
{
	struct dice dice = dice_of(world->seed, world->points, 8);

	thread_progress();
	return !world->work || dice_once(&dice, 8) ? __wrap_pthread_join(thread, result) : EBUSY;
}

/* The file is deleted, so it makes no difference when it is closed. */
void __wrap_thread_close(int fd)
{
	close(fd);
}

/* vprocess.c answers for the processes of the simulation. No real process may be inspected. */
bool __wrap_inspect(int32_t pid, inspection *work, void *data, size_t size, struct text *more)
{
	(void)pid, (void)work, (void)data, (void)size, (void)more;
	errno = EXDEV;
	return false;
}

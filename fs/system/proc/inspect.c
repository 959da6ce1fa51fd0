/* Examines other processes in a helper thread, see inspect.h. One thread serves all calls. A thread that blocks is
 * abandoned, and exits once it is unblocked. */
#include "inspect.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <semaphore.h>
#include <stdalign.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "core/base/linux.h"
#include "fs/system/thread.h"

#define CHECK_NS 25000000 /* between two checks of an inspector that has no result yet */
#define CHECKS 2          /* an inspector is blocked if it sleeps at this many checks in a row */

enum stage {
	STAGE_IDLE, /* the inspector has a result, or has not begun */
	STAGE_WORKING,
	STAGE_ABANDONED,
	STAGE_ENDED, /* its thread no longer uses the struct */
};

struct inspector {
	struct inspector *next; /* in `abandoned` */
	sem_t asked, answered;
	_Atomic enum stage stage;
	int stat; /* the file /proc/thread-self/stat of its thread; -1 without /proc */
	int32_t pid;
	inspection *work;
	struct text more;
	alignas(max_align_t) char data[INSPECT_DATA_MAX];
};

static struct inspector *current, *abandoned;
static _Thread_local bool is_inspector;

/* Runs the requested inspection in the inspector's thread. Returns false if the caller has abandoned the inspector
 * meanwhile. */
static bool inspector_work(struct inspector *inspector)
{
	enum stage working = STAGE_WORKING;

	if (inspector->stat < 0)
		inspector->stat = open("/proc/thread-self/stat", O_RDONLY | O_CLOEXEC);
	inspector->stage = STAGE_WORKING;
	inspector->work(inspector->data, &inspector->more);
	return atomic_compare_exchange_strong(&inspector->stage, &working, STAGE_IDLE);
}

static void *inspector_run(void *context)
{
	struct inspector *inspector = context;

	is_inspector = true;
	for (;;) {
		while (sem_wait(&inspector->asked) != 0)
			continue;
		if (!inspector_work(inspector))
			break;
		sem_post(&inspector->answered);
	}
	inspector->stage = STAGE_ENDED;
	return NULL;
}

static struct inspector *inspector_create(void)
{
	struct inspector *inspector = calloc(1, sizeof(*inspector));

	if (!inspector)
		return NULL;
	inspector->stat = -1;
	sem_init(&inspector->asked, 0, 0);
	sem_init(&inspector->answered, 0, 0);
	if (thread_start(inspector_run, inspector))
		return inspector;
	free(inspector);
	errno = EAGAIN;
	return NULL;
}

/* Returns true if the inspector's thread is asleep, or if there is no /proc to tell. A thread that only waits for a CPU
 * is not asleep, so a busy machine makes no inspection fail. */
static bool inspector_sleeps(const struct inspector *inspector)
{
	char text[1024] = "";
	struct stat_line stat;

	if (inspector->stat < 0)
		return true;
	return pread(inspector->stat, text, sizeof(text) - 1, 0) > 0 &&
		stat_line_parse(text, sysconf(_SC_CLK_TCK), &stat) &&
		(stat.state == 'D' || stat.state == 'S');
}

/* Waits up to CHECK_NS for the inspector's result. Returns true if it has come. */
static bool inspector_answers(struct inspector *inspector)
{
	struct timespec until;

	clock_gettime(CLOCK_MONOTONIC, &until);
	until.tv_sec += (until.tv_nsec + CHECK_NS) / 1000000000;
	until.tv_nsec = (until.tv_nsec + CHECK_NS) % 1000000000;
	return sem_clockwait(&inspector->answered, CLOCK_MONOTONIC, &until) == 0;
}

/* Waits for the result. Returns false if the inspector is blocked, and abandons it. */
static bool inspector_await(struct inspector *inspector)
{
	for (int asleep = 0; !inspector_answers(inspector);) {
		enum stage working = STAGE_WORKING;

		asleep =
			inspector->stage == working && inspector_sleeps(inspector) ? asleep + 1 : 0;
		if (asleep >= CHECKS &&
			atomic_compare_exchange_strong(
				&inspector->stage, &working, STAGE_ABANDONED))
			return false;
	}
	return true;
}

static void abandoned_sweep(void)
{
	for (struct inspector **link = &abandoned, *inspector; (inspector = *link);) {
		if (inspector->stage != STAGE_ENDED) {
			link = &inspector->next;
			continue;
		}
		*link = inspector->next;
		if (inspector->stat >= 0)
			close(inspector->stat);
		text_finish(&inspector->more);
		free(inspector);
	}
}

/* Returns true if an abandoned inspector is still blocked on the process `pid`. inspect() then fails at once, so a
 * stuck process costs only one wait and one thread. */
static bool is_blocking(int32_t pid)
{
	abandoned_sweep();
	for (const struct inspector *inspector = abandoned; inspector; inspector = inspector->next)
		if (inspector->pid == pid && inspector_sleeps(inspector))
			return true;
	return false;
}

static bool busy(void)
{
	errno = EBUSY;
	return false;
}

bool inspect(int32_t pid, inspection *work, void *data, size_t size, struct text *more)
{
	assert(size <= INSPECT_DATA_MAX);
	if (is_inspector || pid == getpid()) { /* no process blocks its own inspection */
		work(data, more);
		return true;
	}
	if (is_blocking(pid))
		return busy();
	if (!current && !(current = inspector_create()))
		return false;
	current->pid = pid;
	current->work = work;
	current->more = (struct text){0};
	memcpy(current->data, data, size);
	sem_post(&current->asked);
	if (!inspector_await(current)) {
		current->next = abandoned;
		abandoned = current;
		current = NULL;
		return busy();
	}
	memcpy(data, current->data, size);
	if (more)
		*more = current->more;
	return true;
}

/* See writer.h. */
#include "writer.h"

#include <pthread.h>
#include <string.h>

#include "base/duration.h"
#include "base/json_exact.h"
#include "base/system.h"
#include "memory.h"
#include "playground/web/thread.h"

#define SLACK_BYTES ((size_t)4 << 20)
#define COMPACTOR_MS 100
#define GATHER_US 100 /* gather() waits at most this long for each expected line */

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER; /* never held during I/O */
static pthread_cond_t filled = PTHREAD_COND_INITIALIZER;
static struct pendings inbox = STAILQ_HEAD_INITIALIZER(inbox);
/* `arrived` counts the lines in the inbox. The writer thread is woken when it reaches `wanted`. */
static int arrived, wanted;

void writer_submit(const cJSON *line, struct pending *pending)
{
	bool wakes;

	pending->line = allocated(json_format(line));
	pthread_mutex_lock(&mutex);
	STAILQ_INSERT_TAIL(&inbox, pending, link);
	wakes = ++arrived == wanted;
	pthread_mutex_unlock(&mutex);
	if (wakes)
		pthread_cond_signal(&filled);
}

/* Waits until the inbox has a line, and then briefly until it has `expected` lines, so that they share a commit.
 * `expected` counts the lines that the last commit finished or that arrived during it, so a lone client never waits.
 * The caller holds the mutex. */
static void gather(int expected)
{
	for (wanted = 1; arrived == 0;)
		pthread_cond_wait(&filled, &mutex);
	const int64_t end_us = monotonic_us() + expected * GATHER_US;
	const struct timespec end = {end_us / 1000000, end_us % 1000000 * 1000};

	for (wanted = expected; arrived < wanted;)
		if (pthread_cond_clockwait(&filled, &mutex, CLOCK_MONOTONIC, &end) != 0)
			break;
}

/* Empties `finished`, and calls the `done` callback of each change in it. Returns the number of changes. */
static int report(struct pendings *finished)
{
	int count = 0;

	for (struct pending *pending; (pending = STAILQ_FIRST(finished)); count++) {
		STAILQ_REMOVE_HEAD(finished, link);
		free(pending->line);
		pending->done(pending);
	}
	return count;
}

static void *writer_main(void *unused)
{
	struct pendings queue = STAILQ_HEAD_INITIALIZER(queue);
	struct pendings finished = STAILQ_HEAD_INITIALIZER(finished);

	for (int expected = 0;; expected += report(&finished)) {
		pthread_mutex_lock(&mutex);
		if (STAILQ_EMPTY(&queue))
			gather(expected);
		STAILQ_CONCAT(&queue, &inbox);
		arrived = wanted = 0;
		pthread_mutex_unlock(&mutex);
		store_write(&queue, &finished);
		pthread_mutex_lock(&mutex);
		expected = arrived;
		pthread_mutex_unlock(&mutex);
	}
	return unused;
}

/* Runs the thread that compacts the database log, and removes the logs that were migrated. A node with a higher id lets the
 * log grow more first, so only one node compacts, unless that node is down or too slow. */
static void *compactor_main(void *node)
{
	const int id = *(const int *)node;

	for (bool tidy = false;; sleep_ms(COMPACTOR_MS)) {
		tidy = tidy || store_tidy() == 0;
		store_compact(SLACK_BYTES + SLACK_BYTES / 2 * id);
	}
	return NULL;
}

bool writer_start(const int *node)
{
	return web_thread(writer_main, NULL) && web_thread(compactor_main, node);
}

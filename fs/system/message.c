/* See message.h. */
#include "message.h"

#include <limits.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "core/base/text.h"
#include "core/base/wrap.h"
#include "thread.h"

#define PREFIX "loktfs: "
#define WRAPPED_MAX (8 * PATH_MAX) /* no message names that many paths */
#define QUEUE_MAX 256              /* messages that wait to be written */

static bool background;

static struct {
	pthread_mutex_t mutex;
	pthread_cond_t emptied;
	uint64_t patience_ns; /* 0: callers write their messages themselves */
	bool running;         /* a thread will write all of `entries` before it ends */
	bool late;            /* that thread has exceeded the patience, so no caller waits for it */
	unsigned first, count, dropped;
	struct queued {
		int priority;
		char *text;
	} entries[QUEUE_MAX];
} queue = {.mutex = PTHREAD_MUTEX_INITIALIZER, .emptied = PTHREAD_COND_INITIALIZER};

void message_to_syslog(void)
{
	openlog("loktfs", LOG_PID, LOG_DAEMON);
	background = true;
}

void message_limit_wait(uint64_t patience_ns)
{
	queue.patience_ns = patience_ns;
}

__attribute__((format(printf, 2, 0))) static void wrapped_write(
	size_t columns, const char *format, va_list args)
{
	char line[WRAPPED_MAX] = PREFIX;
	struct text lines = {0};

	vsnprintf(line + strlen(PREFIX), sizeof(line) - strlen(PREFIX), format, args);
	message_wrap(&lines, line, columns, 0);
	if (lines.failed)
		fprintf(stderr, "%s\n", line);
	else
		fwrite(lines.data, 1, lines.len, stderr);
	text_finish(&lines);
}

__attribute__((format(printf, 2, 0))) static void line_vwrite(
	int priority, const char *format, va_list args)
{
	struct winsize size = {0};

	if (background) {
		vsyslog(priority, format, args);
	} else if (priority == LOG_INFO && isatty(STDERR_FILENO)) {
		return;
	} else if (ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) {
		wrapped_write(size.ws_col, format, args);
	} else {
		fputs(PREFIX, stderr);
		vfprintf(stderr, format, args);
		fputc('\n', stderr);
	}
}

__attribute__((format(printf, 2, 3))) static void line_write(int priority, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	line_vwrite(priority, format, args);
	va_end(args);
}

static void *queue_write(void *context)
{
	(void)context;
	pthread_mutex_lock(&queue.mutex);
	while (queue.count > 0) {
		const struct queued entry = queue.entries[queue.first++ % QUEUE_MAX];
		const unsigned dropped = --queue.count == 0 ? queue.dropped : 0;

		queue.dropped -= dropped;
		pthread_mutex_unlock(&queue.mutex);
		line_write(entry.priority, "%s", entry.text);
		free(entry.text);
		if (dropped)
			line_write(LOG_WARNING,
				"%u messages were dropped: their destination did not take them in "
				"time; check its disk",
				dropped);
		pthread_mutex_lock(&queue.mutex);
	}
	queue.running = queue.late = false;
	pthread_cond_broadcast(&queue.emptied);
	pthread_mutex_unlock(&queue.mutex);
	return NULL;
}

/* Waits for the thread, so that an exit right after a message does not lose it. The caller has the mutex. */
static void queue_await(void)
{
	struct timespec until;

	clock_gettime(CLOCK_MONOTONIC, &until);
	const uint64_t ns = (uint64_t)until.tv_nsec + queue.patience_ns;

	until.tv_sec += (time_t)(ns / 1000000000);
	until.tv_nsec = (long)(ns % 1000000000);
	while (queue.running && !queue.late)
		if (pthread_cond_clockwait(&queue.emptied, &queue.mutex, CLOCK_MONOTONIC, &until))
			queue.late = queue.running;
}

/* Returns false if there is no memory or no thread for the message. */
__attribute__((format(printf, 2, 0))) static bool queue_add(
	int priority, const char *format, va_list args)
{
	char *text;

	if (vasprintf(&text, format, args) < 0)
		return false;
	pthread_mutex_lock(&queue.mutex);
	const bool running = queue.running = queue.running || thread_start(queue_write, NULL);

	if (running && queue.count < QUEUE_MAX) {
		queue.entries[(queue.first + queue.count++) % QUEUE_MAX] =
			(struct queued){priority, text};
	} else {
		queue.dropped += running;
		free(text);
	}
	queue_await();
	pthread_mutex_unlock(&queue.mutex);
	return running;
}

void message(int priority, const char *format, ...)
{
	va_list args, again;

	va_start(args, format);
	va_copy(again, args);
	if (!queue.patience_ns || !queue_add(priority, format, args))
		line_vwrite(priority, format, again);
	va_end(again);
	va_end(args);
}

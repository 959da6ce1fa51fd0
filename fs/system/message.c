/* See message.h. */
#include "message.h"

#include <pthread.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "core/base/text.h"
#include "core/base/wrap.h"
#include "thread.h"

#define PREFIX "loktfs: "
#define QUEUE_MAX 256 /* messages that wait to be written */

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
		char *text, *marked;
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

/* Returns false if standard error is no terminal with a size, or if there is no memory. */
static bool wrapped_write(const char *marked)
{
	struct winsize size = {0};
	struct text lines = {0};

	if (ioctl(STDERR_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col == 0)
		return false;
	text_put(&lines, PREFIX);
	message_wrap(&lines, marked, size.ws_col, strlen(PREFIX), 0);
	const bool complete = !lines.failed;

	if (complete)
		fwrite(lines.data, 1, lines.len, stderr);
	text_finish(&lines);
	return complete;
}

/* `format` has no marks. `marked` is the same message for a terminal, or NULL. */
__attribute__((format(printf, 3, 0))) static void line_vwrite(
	int priority, const char *marked, const char *format, va_list args)
{
	if (background) {
		vsyslog(priority, format, args);
	} else if (priority == LOG_INFO && isatty(STDERR_FILENO)) {
		return;
	} else if (!marked || !wrapped_write(marked)) {
		fputs(PREFIX, stderr);
		vfprintf(stderr, format, args);
		fputc('\n', stderr);
	}
}

__attribute__((format(printf, 3, 4))) static void line_write(
	int priority, const char *marked, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	line_vwrite(priority, marked, format, args);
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
		line_write(entry.priority, entry.marked, "%s", entry.text);
		free(entry.text);
		free(entry.marked);
		if (dropped)
			line_write(LOG_WARNING, NULL,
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
__attribute__((format(printf, 3, 0))) static bool queue_add(
	int priority, const char *marked, const char *format, va_list args)
{
	char *text;

	if (vasprintf(&text, format, args) < 0)
		return false;
	pthread_mutex_lock(&queue.mutex);
	const bool running = queue.running = queue.running || thread_start(queue_write, NULL);

	if (running && queue.count < QUEUE_MAX) {
		queue.entries[(queue.first + queue.count++) % QUEUE_MAX] =
			(struct queued){priority, text, marked ? strdup(marked) : NULL};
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
	const char *plain = marks_replace(strdupa(format), ' ');
	va_list args;

	va_start(args, format);
	char *marked = background ? NULL : marked_format(format, args);

	va_end(args);
	va_start(args, format);
	const bool queued = queue.patience_ns && queue_add(priority, marked, plain, args);

	va_end(args);
	va_start(args, format);
	if (!queued)
		line_vwrite(priority, marked, plain, args);
	va_end(args);
	free(marked);
}

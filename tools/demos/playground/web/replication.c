/* See replication.h. A single thread follows the mount's audit log, on behalf of all clients of the web server. */
#include "replication.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/follow.h"
#include "base/lines.h"
#include "events.h"
#include "playground/items/news.h"
#include "thread.h"

#define LINE_START "{\"seq\":"

enum {
	HISTORY_BYTES = 2 << 20, /* old lines to read; about what events.c keeps */
	BATCH_MS = 20,           /* lines that arrive within this time wake the clients once */
	BATCH_LINES = 256,
	RETRY_MS = 100,
	CHECK_MS = 500,
};

static uint64_t newest;
static _Atomic uint64_t count;

/* Returns the number of new audit log lines since the last call. It leaves out the old lines that are read on opening the
 * log, and the lines about files/items. */
static uint64_t audit_take_count(void)
{
	return atomic_exchange(&count, 0);
}

/* Passes all new lines of the audit log to events_append(). If `live` is true, also counts them for audit_take_count().
 * Returns false if the mount has ended. */
static bool drain(struct lines *lines, bool live)
{
	size_t length;
	char *line;

	for (errno = 0; lines_next(lines, &line, &length) > 0; errno = 0) {
		uint64_t seq;

		/* Skip a partial line, which a seek or a gap in the log can leave. */
		if (strncmp(line, LINE_START, strlen(LINE_START)) ||
			strcmp(line + length - 2, "\"}"))
			continue;
		if ((seq = strtoull(line + strlen(LINE_START), NULL, 10)) <= newest)
			continue;
		newest = seq;
		/* Changes to items are counted by news_take_count() instead. */
		count += live && !strstr(line, "\"files/items/");
		events_append(seq, line);
		if (seq % BATCH_LINES == 0)
			events_flush();
	}
	return errno == EAGAIN;
}

/* Returns true if `path` is still on the same mount as `fd`. After a lazy unmount, the open descriptor would keep the
 * old mount alive. */
static bool is_mounted(int fd, const char *path)
{
	struct stat opened, named;

	return fstat(fd, &opened) == 0 && stat(path, &named) == 0 && opened.st_dev == named.st_dev;
}

static void follow(int fd, const char *path)
{
	struct pollfd readable = {.fd = follow_open(fd), .events = POLLIN};
	off_t size = lseek(fd, 0, SEEK_END);
	struct lines lines;

	if (readable.fd < 0)
		return;
	lseek(fd, size > HISTORY_BYTES ? size - HISTORY_BYTES : 0, SEEK_SET);
	lines_init(&lines, fd);
	for (bool live = false; drain(&lines, live); live = true) {
		events_flush();
		usleep(BATCH_MS * 1000);
		if (poll(&readable, 1, CHECK_MS) == 0 && !is_mounted(fd, path))
			break;
	}
	lines_finish(&lines);
	close(readable.fd);
}

/* A thread's main function, which follows the audit log and passes each line to events_append() once. `mount` is the path
 * of the mount point. While that is not mounted, the thread waits. It never returns. */
static void *audit_follow(void *mount)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/audit", (const char *)mount);
	for (;; usleep(RETRY_MS * 1000)) {
		int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);

		if (fd >= 0) {
			follow(fd, path);
			close(fd);
		}
	}
	return NULL;
}

enum { PERIOD_US = 500000, STALE_US = 2 * PERIOD_US };

static _Atomic int64_t latency_us, valid_until_us;

/* Measures the latency of one commit, by asking to renew a lock that has no holder. The cluster commits the request
 * before it refuses it, so this changes nothing and adds nothing to the audit log. */
static void time_commit(const char *path)
{
	static const char command[] = "playground.latency\n";
	int fd = open(path, O_WRONLY | O_CLOEXEC);
	int64_t begin = monotonic_us();

	if (fd < 0)
		return;
	if (write(fd, command, sizeof(command) - 1) >= 0 || errno == ENOENT) {
		latency_us = monotonic_us() - begin;
		valid_until_us = monotonic_us() + STALE_US;
		events_confirm();
	}
	close(fd);
}

static void *measure(void *mount)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/renew", (const char *)mount);
	for (;; usleep(PERIOD_US))
		if (events_clients(STREAM_REPLICATION) > 0)
			time_commit(path);
	return NULL;
}

/* Runs the thread that publishes the "stats" event, with the rate of operations and the latency of a commit. It never
 * touches the mount, so the figures keep coming while the mount hangs. */
static void *report(void *unused)
{
	for (int64_t before = monotonic_us(), now;; before = now) {
		char json[128], latency[32] = "null";

		usleep(PERIOD_US);
		now = monotonic_us();
		if (now < valid_until_us)
			snprintf(latency, sizeof(latency), "%.2f", (double)latency_us / 1000);
		snprintf(json, sizeof(json),
			"{\"event\":\"stats\",\"ops_per_sec\":%.0f,\"latency_ms\":%s}",
			(double)(audit_take_count() + news_take_count()) * 1e6 /
				(double)(now - before),
			latency);
		events_publish(STREAM_REPLICATION, json);
	}
	return unused;
}

bool replication_start(const struct web_options *options)
{
	return web_thread(audit_follow, options->mount) && web_thread(measure, options->mount) &&
		web_thread(report, NULL);
}

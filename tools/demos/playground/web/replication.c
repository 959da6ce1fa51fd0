#include "replication.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdatomic.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#include "audit.h"
#include "base/duration.h"
#include "events.h"
#include "playground/items/news.h"
#include "thread.h"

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

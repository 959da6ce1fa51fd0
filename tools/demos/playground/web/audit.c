#include "audit.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "events.h"
#include "base/follow.h"
#include "base/lines.h"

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

uint64_t audit_take_count(void)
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

void *audit_follow(void *mount)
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

/* See tail.h. */
#include "tail.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/output.h"
#include "child.h"
#include "client/mount/caller.h"
#include "client/saved_stderr.h"
#include "client/records.h"
#include "client/mount/request.h"
#include "client/mount/timed_call.h"
#include "client/view/view.h"
#include "core/base/spec.h"
#include "duty.h"
#include "last_lines.h"

#define KEEP_MS 1000
#define WINDOW (4 << 20) /* the most bytes to read; enough for a long progress bar */
#define OWN_FILE "/proc/self/fd/2"
#define JOURNAL "/run/systemd/journal"

struct failure {
	const struct duty *duty;
	struct tail tail;
};

/* Gets the type and size of standard error, and returns false if that fails. It uses the kernel's cached attributes,
 * since the file may be on a server that hangs. */
static bool error_stat(struct statx *st)
{
	return statx(STDERR_FILENO, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_TYPE | STATX_SIZE,
		       st) == 0;
}

int64_t tail_size(void)
{
	struct statx st;

	return error_stat(&st) && S_ISREG(st.stx_mode) ? (int64_t)st.stx_size : -1;
}

/* Returns true if standard error is a socket to the systemd journal. It checks the peer's address, because systemd-cat
 * of version 252 does not set JOURNAL_STREAM. */
static bool is_journal(void)
{
	struct sockaddr_un peer = {0};
	socklen_t len = sizeof(peer);

	return getpeername(STDERR_FILENO, (struct sockaddr *)&peer, &len) == 0 &&
		peer.sun_family == AF_UNIX && strncmp(peer.sun_path, JOURNAL, strlen(JOURNAL)) == 0;
}

static enum sink sink_find(void)
{
	struct statx st;

	if (!error_stat(&st))
		return SINK_UNKNOWN;
	if (S_ISREG(st.stx_mode))
		return SINK_FILE;
	if (S_ISFIFO(st.stx_mode) || S_ISSOCK(st.stx_mode))
		return is_journal() ? SINK_JOURNAL : SINK_PIPE;
	if (makedev(st.stx_rdev_major, st.stx_rdev_minor) == makedev(1, 3))
		return SINK_NULL;
	return isatty(STDERR_FILENO) ? SINK_TERMINAL : SINK_UNKNOWN;
}

/* Returns a descriptor from which standard error can be read, or -1. It uses standard error itself if that is open for
 * reading too, because Debian's cron passes a deleted file that the user cannot open again. */
static int error_open(void)
{
	if ((fcntl(STDERR_FILENO, F_GETFL) & O_ACCMODE) == O_RDWR)
		return STDERR_FILENO;
	return open(OWN_FILE, O_RDONLY | O_CLOEXEC);
}

static enum sink lines_read(char lines[SAVED_STDERR_TEXT], struct tail tail, const char *names)
{
	if (tail.to <= tail.from)
		return tail.to < tail.from ? SINK_CUT : SINK_STILL;
	const size_t size = (size_t)MIN(tail.to - tail.from, WINDOW);
	const int fd = error_open();

	if (fd < 0)
		return SINK_CLOSED;
	char *data = malloc(size);
	const ssize_t len = data ? pread(fd, data, size, tail.to - (int64_t)size) : -1;

	if (len == (ssize_t)size)
		last_lines_pick(lines, data, size, names);
	free(data);
	if (len < 0)
		return SINK_CLOSED;
	return len == (ssize_t)size ? SINK_FILE : SINK_CUT;
}

static void file_read(struct saved_stderr *saved, const struct failure *failure)
{
	struct stat st;

	if (fstat(STDERR_FILENO, &st) == 0 && st.st_nlink > 0 &&
		readlink(OWN_FILE, saved->file, sizeof(saved->file) - 1) > 0)
		text_clean(saved->file);
	saved->sink = lines_read(saved->lines, failure->tail, failure->duty->request->names);
}

/* Returns true if the command is a run of the watched job `name`. One that only uses the job's lock must not replace the
 * lines of the job's failure. */
static bool is_watched(const struct duty *duty, const char *name, int64_t uid)
{
	struct records *records = records_read(duty->mount, name);
	const struct record *record = records_find(records, name, uid);
	const bool watched = record->watched &&
		(duty->request->overdue_ms || duty->request->every_ms ||
			record_counts_every_hold(duty->mount, record));

	view_free(records);
	return watched;
}

static int64_t start_find(const struct duty *duty)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000 - (boot_ms() - duty->granted_ms);
}

/* Saves the end of a failed job's output for each of its watched locks. Runs in the child process of timed_call_with(). */
static char *failure_keep(const void *data)
{
	const struct failure *failure = data;
	const struct duty *duty = failure->duty;
	struct saved_stderr saved = {
		.token = duty->hold.token, .start_ms = start_find(duty), .sink = sink_find()};
	bool unread = saved.sink == SINK_FILE;
	char name[NAME_MAX_LEN + 1];
	struct caller caller;

	inheritance_drop(); /* a stuck child must not keep the pipes of guard's caller open */
	caller_find(&caller, duty->mount, "-"); /* any label avoids a look-up of the user name */
	for (const char *names = duty->request->names; names_next(&names, name);) {
		if (!is_watched(duty, name, caller.uid))
			continue;
		if (unread)
			file_read(&saved, failure);
		unread = false;
		saved_stderr_write(&saved, duty->mount, name);
	}
	return strdup("");
}

void tail_keep(const struct duty *duty, struct tail tail)
{
	if (!strchr(duty->request->names, '/')) /* locks on files have no records */
		free(timed_call_with(
			KEEP_MS, STDERR_FILENO, failure_keep, &(struct failure){duty, tail}));
}

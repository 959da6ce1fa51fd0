/* See tail.h. */
#include "tail.h"

#include <fcntl.h>
#include <stddef.h>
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
#include "client/mount/request.h"
#include "client/mount/timed_call.h"
#include "client/records.h"
#include "client/saved_stderr.h"
#include "client/view/view.h"
#include "core/base/spec.h"
#include "duty.h"

/* ---- the last lines ---- */

/* Picks the last lines from a buffer with a job's output. */

/* If the text at `*at` begins with `word`, advances `*at` past it and returns true. */
static bool word_take(const char **at, const char *end, const char *word)
{
	const size_t len = strlen(word);

	if ((size_t)(end - *at) < len || memcmp(*at, word, len) != 0)
		return false;
	*at += len;
	return true;
}

static bool says_state_of(const char *at, const char *end, const char *name)
{
	return word_take(&at, end, name) &&
		(word_take(&at, end, " is ") || word_take(&at, end, " was "));
}

/* Returns true if the text is a message with which another guard was refused these locks, such as "a is held by …" or
 * "a+b: a is held by …". See explain/refusal.c. */
static bool is_skip(const char *at, const char *end, const char *names)
{
	char name[NAME_MAX_LEN + 1];
	const char *rest = at;

	if (says_state_of(at, end, names))
		return true;
	if (word_take(&rest, end, names) && word_take(&rest, end, ": "))
		at = rest;
	while (names_next(&names, name))
		if (says_state_of(at, end, name))
			return true;
	return false;
}

/* Returns where the job's own output ends in a line. Another guard that was refused the lock may have written its
 * message to the same log, even in the middle of a line, such as after a progress bar. */
static const char *own_end(const char *at, const char *end, const char *names)
{
	static const char mark[] = "lokt: ";

	for (; (at = memmem(at, (size_t)(end - at), mark, strlen(mark))); at++)
		if (is_skip(at + strlen(mark), end, names))
			return at;
	return end;
}

/* Returns the last byte of the escape sequence that begins at `at`. */
static const char *escape_end(const char *at, const char *end)
{
	if (at + 1 == end)
		return at;
	const char kind = *++at;

	if (kind == ']') { /* a title or a link */
		while (at + 1 < end && *at != '\a' && !(*at == '\\' && at[-1] == '\033'))
			at++;
		return at;
	}
	if (kind == '[' && at + 1 < end)
		at++;
	while (at + 1 < end && *at >= ' ' && *at < (kind == '[' ? '@' : '0'))
		at++;
	return at;
}

/* Copies one line of output to `out`, without escape sequences and trailing blanks. Text after a carriage return
 * replaces the text before it. So does text after NUL bytes, which appear in a log that was truncated while open. */
static void line_make(char out[SAVED_STDERR_LINE], const char *at, const char *end)
{
	size_t len = 0;

	for (bool anew = false; at < end; at++) {
		if (*at == '\r' || *at == '\0') {
			anew = true;
		} else if (*at == '\033') {
			at = escape_end(at, end);
		} else {
			if (anew)
				len = 0;
			anew = false;
			if (len < SAVED_STDERR_LINE - 1)
				out[len++] = *at == '\t' ? ' ' : *at;
		}
	}
	while (len > 0 && out[len - 1] == ' ')
		len--;
	out[len] = '\0';
	text_clean(out);
}

/* Copies the last non-empty lines of a job's output `data` to `out`, as a terminal would show them, but without colours.
 * It leaves out refusals of the locks `names`, such as "lokt: a is held by …", which another guard wrote to the same
 * file. */
static void last_lines_pick(
	char out[SAVED_STDERR_TEXT], const char *data, size_t len, const char *names)
{
	char lines[SAVED_STDERR_LINES][SAVED_STDERR_LINE];
	size_t count = 0;

	while (len > 0 && count < SAVED_STDERR_LINES) {
		const char *newline = memrchr(data, '\n', len);
		const char *line = newline ? newline + 1 : data;

		line_make(lines[count], line, own_end(line, data + len, names));
		if (*lines[count])
			count++;
		len = newline ? (size_t)(newline - data) : 0;
	}
	*out = '\0';
	while (count > 0)
		text_append(out, SAVED_STDERR_TEXT, "%s\n", lines[--count]);
}

/* ---- saving them ---- */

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
		(duty->request->overdue_ms || duty->request->every_ms || record->declared);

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

/* See verify.h. */
#include "verify.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/json.h"
#include "base/lines.h"
#include "client/mount/mount.h"
#include "base/output.h"
#include "client/view/view.h"
#include "explain/refusal.h"
#include "client/log/saved.h"
#include "client/log/seal.h"
#include "core/base/text.h"

/* A log while it is read. */
struct verify {
	const struct mount *mount;
	const char *file; /* NULL: the log of the mount */
	const char *what; /* what to call it */
	bool json;
	uint64_t lines, first, last; /* how many, and their numbers; 0 where they have none */
	char prev[SEAL_ROOM], h[SEAL_ROOM]; /* of the first line, and of the last */
	uint64_t tail;          /* the last `seq` that the mount reported before the log was read */
	char tail_h[SEAL_ROOM]; /* the hash of that line */
	bool tail_seen;
	uint64_t line;    /* the number of the present line, from 1 */
	bool cluster;     /* the log is a host's copy, which may begin anywhere and have gaps */
	int64_t restores; /* of etcd, less those that were seen in the log */
	uint64_t gaps, missing; /* how many gaps, and the lines in them */
	char wrong[256];        /* what is wrong with that line; "" if nothing is */
	bool whole;             /* not with that line, but with all of it */
};

static bool verify_wrong(struct verify *verify, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

static bool verify_wrong(struct verify *verify, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(verify->wrong, sizeof(verify->wrong), format, args);
	va_end(args);
	return false;
}

/* Returns true if the host stored a gap before line `seq`. The stream `audit` has an event "missed" there, but not where
 * lines were cut out of a file. */
static bool gap_is_stored(const struct mount *mount, uint64_t seq)
{
	static const char mark[] = "{\"event\":\"missed\"";
	char path[PATH_MAX], *line;
	const int fd = mount_path(mount, "", "audit", path) == 0
		? open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC)
		: -1;
	bool marked = false, found = false;
	struct lines lines;
	uint64_t number;
	size_t len;

	if (fd < 0)
		return false;
	lines_init(&lines, fd);
	while (!found && lines_next(&lines, &line, &len) > 0) {
		found = marked && json_u64(line, "seq", &number) && number == seq;
		marked = strncmp(line, mark, strlen(mark)) == 0;
	}
	lines_finish(&lines);
	close(fd);
	return found;
}

/* Counts and prints a break in the chain before line `seq`. Returns false if the cluster does not explain it. */
static bool gap_accept(struct verify *verify, uint64_t seq)
{
	const bool ahead = seq > verify->last + 1;

	if (!verify->cluster ||
		(ahead ? !gap_is_stored(verify->mount, seq) : verify->restores-- <= 0))
		return false;
	verify->gaps++;
	verify->missing += ahead ? seq - verify->last - 1 : 0;
	if (!verify->json && ahead)
		printf("gap: this host's copy lacks seq %" PRIu64 " to %" PRIu64
		       "; verify them on another host\n",
			verify->last + 1, seq - 1);
	else if (!verify->json)
		printf("gap: seq %" PRIu64 " follows %" PRIu64
		       ", and etcd was restored from a backup; compare with another host\n",
			seq, verify->last);
	return true;
}

/* Checks one line against itself and the one before it. */
static bool line_check(struct verify *verify, const char *line, size_t len)
{
	static const char hex[] = "0123456789abcdef";
	char prev[SEAL_ROOM], h[SEAL_ROOM];
	uint64_t seq = 0;
	bool sound = seal_check(line, len, prev, h);

	if (!*h)
		return verify_wrong(verify, "it does not end with its hash%s",
			verify->file ? "; verify an unchanged, uncompressed copy of audit.jsonl"
				     : "");
	if (strcmp(prev, SEAL_FIRST) != 0 &&
		(strlen(prev) != SEAL_ROOM - 1 || strspn(prev, hex) != SEAL_ROOM - 1))
		return verify_wrong(verify, "it does not name the hash of the line before");
	if (!sound)
		return verify_wrong(verify, "it was changed: its hash does not match");
	json_u64(line, "seq", &seq);
	const bool broken = verify->lines && strcmp(prev, verify->h) != 0;

	if (broken && !gap_accept(verify, seq))
		return verify_wrong(verify,
			"it does not follow the line before: lines were removed or inserted%s",
			verify->file && strstr(line, "\"host_id\":") ? ", or its host missed them"
								     : "");
	if (verify->lines && !broken && seq != (verify->last ? verify->last + 1 : 0))
		return verify_wrong(
			verify, "its seq is %" PRIu64 " after %" PRIu64, seq, verify->last);
	if (seq == verify->tail && seq) {
		verify->tail_seen = strcmp(h, verify->tail_h) == 0;
		if (!verify->tail_seen && verify->restores <= 0)
			return verify_wrong(verify, "status.json has another hash for it");
	}
	if (verify->lines++ == 0) {
		verify->first = seq;
		strcpy(verify->prev, prev);
	}
	verify->last = seq;
	strcpy(verify->h, h);
	return true;
}

/* What a head may be: the first line of all, or one of a log whose beginning was dropped, which the
 * mount does at a checkpoint. */
static bool head_check(struct verify *verify, const char *line)
{
	bool genesis = strcmp(verify->prev, SEAL_FIRST) == 0;

	if (verify->lines == 1 && verify->first && genesis != (verify->first == 1)) {
		return verify_wrong(verify, "its seq is %" PRIu64 ", and what it follows is %s",
			verify->first, genesis ? "nothing" : "a line before it");
	}
	if (verify->lines == 1 && !verify->file && !verify->cluster &&
		!strstr(line, "\"event\":\"checkpoint\"")) {
		return verify_wrong(verify, "what came before it is missing");
	}
	return true;
}

/* Checks the next line. In a saved file it ignores a final CR and a byte-order mark. */
static bool line_take(struct verify *verify, char *line, size_t len)
{
	if (verify->file)
		line = saved_trim(line, &len);
	if (!line_check(verify, line, len) || !head_check(verify, line))
		return false;
	verify->line++;
	return true;
}

/* Checks a last line that has no newline. Returns 0 or an errno. */
static int rest_check(struct verify *verify, const char *rest, size_t len)
{
	char *copy = calloc(1, len + 1);

	if (!copy)
		return ENOMEM;
	char *line = saved_trim(memcpy(copy, rest, len), &len);

	if (!verify->file || saved_is_cut(line, len))
		verify_wrong(verify, "it is incomplete");
	else
		line_take(verify, line, len);
	free(copy);
	return 0;
}

/* Reads on to the end or the first wrong line. Returns 0 or an errno. */
static int lines_check(struct verify *verify, int fd)
{
	struct lines lines;
	char *line;
	size_t len;
	int more;

	lines_init(&lines, fd);
	while ((more = lines_next(&lines, &line, &len)) > 0)
		if (!line_take(verify, line, len))
			break;
	more = more < 0 ? errno : 0;
	if (!more && !*verify->wrong && lines_left(&lines) > 0)
		more = rest_check(verify, lines.data + lines.start, lines_left(&lines));
	lines_finish(&lines);
	return more;
}

/* Asks the mount where its log ends by now. Returns 0 or an errno. */
static int tail_ask(struct verify *verify)
{
	struct mount_view *status = mount_status(verify->mount);

	if (!status)
		return errno;
	verify->cluster = status->cluster;
	verify->restores = status->cluster ? status->cluster->epoch : 0;
	verify->tail = (uint64_t)status->log.seq;
	snprintf(verify->tail_h, sizeof(verify->tail_h), "%s", status->log.h);
	view_free(status);
	return 0;
}

/* Opens what is to be checked. Returns 0, or an errno having said what is wrong. */
static int verify_open(struct verify *verify, int *fd)
{
	char path[PATH_MAX];
	int err = 0;

	*fd = -1;
	if (verify->file && strcmp(verify->file, "-") == 0) {
		*fd = STDIN_FILENO;
		verify->what = "standard input";
	} else if (verify->file) {
		*fd = open(verify->file, O_RDONLY | O_CLOEXEC);
		err = *fd < 0 ? errno : 0;
		if (err)
			say("%s: %s", verify->file, strerror(err));
	} else {
		err = tail_ask(verify);
		if (err == 0)
			err = mount_path(verify->mount, "", "audit.jsonl", path);
		if (err == 0 && (*fd = open(path, O_RDONLY | O_CLOEXEC)) < 0)
			err = errno;
		if (err)
			refusal_say(verify->mount, DEED_READ, "audit", err, 0);
	}
	return err;
}

static void verdict_print_json(const struct verify *verify)
{
	struct text text = {0};

	if (*verify->wrong) {
		text_put(&text, "{\"intact\":false");
		text_key_u64(&text, "line", verify->line);
		text_key_string(&text, "reason", verify->wrong);
	} else {
		text_put(&text, "{\"intact\":true");
		text_key_u64(&text, "lines", verify->lines);
		text_key_u64(&text, "first_seq", verify->first);
		text_key_u64(&text, "last_seq", verify->last);
		text_key_string(&text, "prev", verify->prev);
		text_key_string(&text, "h", verify->h);
		if (verify->cluster) {
			text_key_u64(&text, "gaps", verify->gaps);
			text_key_u64(&text, "missing", verify->missing);
		}
	}
	json_object_print(&text);
}

static void verify_print(const struct verify *verify)
{
	if (verify->json)
		verdict_print_json(verify);
	if (verify->whole)
		say("%s: %s", verify->what, verify->wrong);
	else if (*verify->wrong)
		say("%s: line %" PRIu64 ": %s", verify->what, verify->line, verify->wrong);
	else if (!verify->json && verify->first)
		printf("intact%s: %" PRIu64 " lines, seq %" PRIu64 " to %" PRIu64 "%s\n",
			verify->gaps ? " between the gaps" : "", verify->lines, verify->first,
			verify->last, verify->first == 1 ? "" : " (what came before is not kept)");
	else if (!verify->json)
		printf("intact: %" PRIu64 " lines\n", verify->lines);
}

int verify_log(const struct mount *mount, const char *file, bool json)
{
	struct verify verify = {.mount = mount, .file = file, .what = file ? file : "the log"};
	int fd, err;

	verify.json = json;
	verify.line = 1;
	if (verify_open(&verify, &fd) != 0)
		return CODE_ERROR;
	err = lines_check(&verify, fd);
	close(fd);
	if (err) {
		say("%s: %s", verify.what, strerror(err));
		return CODE_ERROR;
	}
	verify.whole = !*verify.wrong;
	if (verify.whole && verify.lines == 0)
		verify_wrong(&verify, "it is empty");
	else if (verify.whole && verify.tail && !verify.tail_seen &&
		verify.tail >= verify.first) /* a busy log may have dropped that line */
		verify_wrong(&verify, "it ends before seq %" PRIu64 ", which status.json has%s",
			verify.tail,
			verify.cluster ? "; check whether this host's disk is full" : "");
	else if (verify.whole && !file && mount_is_damaged(mount))
		verify_wrong(&verify, "it lacks entries that were synced; see lokt doctor");
	verify.whole = verify.whole && *verify.wrong;
	verify_print(&verify);
	return *verify.wrong ? CODE_ERROR : CODE_OK;
}

/* See ledger.h. */
#include "mosaic/paint/ledger.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/json.h"
#include "base/lines.h"
#include "base/moment.h"
#include "base/output.h"
#include "client/log/saved.h"

#define HOST_KEY ",\"host\":\""
#define TAIL 2048 /* bytes from the end in which a whole last line must be */

bool ledger_parse(const char *line, struct ledger_entry *entry)
{
	const char *rgb = strstr(line, "\"rgb\":[");
	uint8_t *to = entry->rgb;
	uint64_t pid;

	if (!rgb || !json_u64(line, "i", &entry->i) || !json_u64(line, "x", &entry->x) ||
		!json_u64(line, "y", &entry->y) || !json_u64(line, "pid", &pid) ||
		!json_u64(line, "token", &entry->token))
		return false;
	entry->pid = (pid_t)pid;
	return sscanf(rgb, "\"rgb\":[%3hhu,%3hhu,%3hhu]", &to[0], &to[1], &to[2]) == 3;
}

bool ledger_has_host(const char *line, const char *host)
{
	const char *name = strstr(line, HOST_KEY);

	name = name ? name + strlen(HOST_KEY) : "";
	return strncmp(name, host, strlen(host)) == 0 && name[strlen(host)] == '"';
}

/* Reads the index and the hash out of the last line. False if it is not one of ours. */
static bool line_end(char *line, size_t len, struct ledger_end *end)
{
	char prev[SEAL_ROOM];

	line = saved_trim(line, &len);
	if (!seal_check(line, len, prev, end->h) || !json_u64(line, "i", &end->next))
		return false;
	end->next++;
	return true;
}

int ledger_find_end(int fd, bool repair, struct ledger_end *end)
{
	char tail[TAIL + 1], *newline, *line;
	struct stat st;
	ssize_t n;
	off_t from;

	*end = (struct ledger_end){.h = SEAL_FIRST};
	if (fstat(fd, &st) < 0)
		return errno;
	from = st.st_size > TAIL ? st.st_size - TAIL : 0;
	n = pread(fd, tail, sizeof(tail) - 1, from);
	if (n < 0)
		return errno;
	tail[n] = '\0';
	newline = memrchr(tail, '\n', (size_t)n);
	if (!newline && from > 0)
		return EBADMSG;
	end->size = newline ? from + (newline + 1 - tail) : 0;
	end->cut = repair && end->size < st.st_size;
	if (!newline)
		return 0;
	*newline = '\0';
	line = memrchr(tail, '\n', (size_t)(newline - tail));
	line = line ? line + 1 : tail;
	return line_end(line, (size_t)(newline - line), end) ? 0 : EBADMSG;
}

int ledger_find(int fd, uint64_t i, bool *there)
{
	struct lines lines;
	uint64_t number;
	char *line;
	size_t len;
	int more = 0;

	*there = false;
	if (lseek(fd, 0, SEEK_SET) < 0)
		return errno;
	lines_init(&lines, fd);
	while (!*there && (more = lines_next(&lines, &line, &len)) > 0)
		*there = json_u64(line, "i", &number) && number == i;
	more = !*there && more < 0 ? errno : 0;
	lines_finish(&lines);
	return more;
}

int ledger_compose(
	struct ledger_line *line, const struct ledger_end *end, const struct ledger_entry *entry)
{
	char stamp[MOMENT_STAMP];

	moment_stamp(stamp, moment_now_ms());
	snprintf(line->text, sizeof(line->text),
		"{\"i\":%" PRIu64 ",\"x\":%" PRIu64 ",\"y\":%" PRIu64
		",\"rgb\":[%u,%u,%u],\"owner\":\"%s\",\"pid\":%d,\"ts\":\"%s\",\"token\":%" PRIu64,
		entry->i, entry->x, entry->y, entry->rgb[0], entry->rgb[1], entry->rgb[2],
		entry->owner, (int)entry->pid, stamp, entry->token);
	if (*entry->host)
		text_append(line->text, sizeof(line->text), HOST_KEY "%s\"", entry->host);
	line->len = seal_add(line->text, sizeof(line->text), end->h);
	return line->len ? 0 : EMSGSIZE;
}

int ledger_append(int fd, const struct ledger_end *end, const struct ledger_line *line)
{
	ssize_t n;

	if (end->cut && ftruncate(fd, end->size) < 0)
		return errno;
	n = write(fd, line->text, line->len);
	if (n == (ssize_t)line->len)
		return fsync(fd) < 0 ? errno : 0;
	if (n < 0)
		return errno;
	return ftruncate(fd, end->size) < 0 ? errno : ENOSPC;
}

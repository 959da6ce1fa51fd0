/* See logfile.h. */
#include "logfile.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static char *path_of(const struct logfile *log, const char *name, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, "%s/files/items/%02x/%s.jsonl", log->mount, (unsigned)log->shard,
		name);
	return path;
}

static int touch(const char *path)
{
	const int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);

	if (fd < 0)
		return errno;
	close(fd);
	return 0;
}

int logfile_create(const struct logfile *log)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/files/items", log->mount);
	if (mkdir(path, 0755) != 0 && errno != EEXIST)
		return errno;
	snprintf(path, sizeof(path), "%s/files/items/%02x", log->mount, (unsigned)log->shard);
	if (mkdir(path, 0755) != 0 && errno != EEXIST)
		return errno;
	return touch(path_of(log, "log", path));
}

int logfile_open(struct logfile *log)
{
	char path[PATH_MAX];

	log->fd = open(path_of(log, "log", path), O_RDWR | O_APPEND | O_CLOEXEC);
	if (log->fd >= 0)
		return 0;
	if (errno != ENOENT)
		return errno;
	/* A bare mount point must not look like an empty shard. */
	snprintf(path, sizeof(path), "%s/files", log->mount);
	return access(path, F_OK) == 0 ? 0 : ENOTCONN;
}

void logfile_close(struct logfile *log)
{
	if (log->fd >= 0)
		close(log->fd);
	log->fd = -1;
	log->offset = 0;
}

int logfile_read(struct logfile *log, void (*each)(void *context, const char *line), void *context)
{
	char data[LOGFILE_APPEND_MAX];

	/* The kernel pins every page of the buffer, so the first read is small. */
	for (size_t size = 4096;; size = sizeof(data)) {
		const ssize_t len = pread(log->fd, data, size, log->offset);
		char *line = data, *end;

		if (len < 0)
			return errno;
		for (; (end = memchr(line, '\n', (size_t)(data + len - line))); line = end + 1) {
			*end = '\0';
			each(context, line);
		}
		/* No node writes a line that fills the buffer, so such bytes are skipped. */
		log->offset += line == data && len == sizeof(data) ? len : line - data;
		if ((size_t)len < size)
			return 0;
	}
}

static int write_once(int fd, const char *data, size_t len)
{
	const ssize_t written = write(fd, data, len);

	return written < 0 ? errno : (size_t)written < len ? EIO : 0;
}

int logfile_append(const struct logfile *log, const char *lines, size_t len)
{
	return write_once(log->fd, lines, len);
}

int logfile_seal(const struct logfile *log, const char *name)
{
	char path[PATH_MAX], line[128];
	const int err = touch(path_of(log, name, path));

	snprintf(line, sizeof(line), "{\"op\":\"seal\",\"next\":\"%s\"}\n", name);
	return err ? err : logfile_append(log, line, strlen(line));
}

void logfile_discard(const struct logfile *log, const char *name)
{
	char path[PATH_MAX];

	unlink(path_of(log, name, path));
}

/* A late node writes the bytes that are there already, and its rename finds no file. */
int logfile_replace(const struct logfile *log, const char *name, const char *snapshot, size_t len)
{
	char from[PATH_MAX], to[PATH_MAX];
	const int fd = open(path_of(log, name, from), O_WRONLY | O_CLOEXEC);
	int err = fd < 0 ? errno : write_once(fd, snapshot, len);

	if (fd >= 0)
		close(fd);
	if (err == 0 && rename(from, path_of(log, "log", to)) != 0)
		err = errno;
	return err && logfile_is_replaced(log, name) ? 0 : err;
}

bool logfile_is_replaced(const struct logfile *log, const char *name)
{
	char path[PATH_MAX];

	return access(path_of(log, name, path), F_OK) != 0 && errno == ENOENT;
}

/* See logfile.h. */
#include "logfile.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "memory.h"

#define FIRST_READ (16 * 1024) /* the kernel pins every page of the buffer, so it is small */

void logfile_init(struct logfile *log, const char *mount, const char *below)
{
	*log = (struct logfile){.mount = mount, .fd = -1};
	snprintf(log->folder, sizeof(log->folder), "%s/files/items%s", mount, below);
}

static char *path_of(const struct logfile *log, const char *name, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, "%s/%.36s.jsonl", log->folder, name);
	return path;
}

static int write_once(int fd, const char *data, size_t len)
{
	const ssize_t written = write(fd, data, len);

	return written < 0 ? errno : (size_t)written < len ? EIO : 0;
}

static int file_write(const char *path, int flags, const char *data, size_t len)
{
	const int fd = open(path, O_WRONLY | O_CLOEXEC | flags, 0644);
	int err = 0;

	if (fd < 0)
		return errno;
	for (size_t at = 0; err == 0 && at < len; at += LOGFILE_APPEND_MAX)
		err = write_once(fd, data + at, MIN(len - at, LOGFILE_APPEND_MAX));
	close(fd);
	return err;
}

int logfile_create(const struct logfile *log, const char *lines, size_t len)
{
	char name[ITEM_ID_SIZE], from[PATH_MAX], to[PATH_MAX];
	int err;

	if (mkdir(log->folder, 0755) != 0 && errno != EEXIST)
		return errno;
	model_new_id(name);
	err = file_write(path_of(log, name, from), O_CREAT, lines, len);
	if (err == 0 &&
		renameat2(AT_FDCWD, from, AT_FDCWD, path_of(log, "log", to), RENAME_NOREPLACE) != 0)
		err = errno;
	if (err != 0)
		unlink(from);
	return err;
}

bool logfile_exists(const struct logfile *log)
{
	char path[PATH_MAX];

	return access(path_of(log, "log", path), F_OK) == 0;
}

int logfile_open(struct logfile *log)
{
	char path[PATH_MAX];

	log->fd = open(path_of(log, "log", path), O_RDWR | O_APPEND | O_CLOEXEC);
	if (log->fd >= 0)
		return 0;
	if (errno != ENOENT)
		return errno;
	/* A bare mount point must not look like an empty mount. */
	snprintf(path, sizeof(path), "%s/files", log->mount);
	return access(path, F_OK) == 0 ? ENOENT : ENOTCONN;
}

void logfile_close(struct logfile *log)
{
	close(log->fd);
	log->fd = -1;
	log->offset = 0;
	log->successor[0] = '\0';
}

static void line_read(struct logfile *log, const char *line,
	void (*each)(void *context, const char *line, const cJSON *json), void *context)
{
	cJSON *json;

	if (log->successor[0] || !*line)
		return;
	errno = 0;
	if (!(json = cJSON_ParseWithOpts(line, NULL, true)) && errno == ENOMEM)
		allocated(json);
	if (strcmp(model_text(json, "op"), "seal") != 0)
		each(context, line, json);
	else if (!model_id(model_text(json, "next"), log->successor))
		log->successor[0] = '\0';
	cJSON_Delete(json);
}

int logfile_read(struct logfile *log,
	void (*each)(void *context, const char *line, const cJSON *json), void *context)
{
	static char data[16 * FIRST_READ];

	for (size_t size = FIRST_READ;; size *= size < sizeof(data) ? 4 : 1) {
		const ssize_t len = pread(log->fd, data, size, log->offset);
		char *line = data, *end;

		if (len < 0)
			return errno;
		for (; (end = memchr(line, '\n', (size_t)(data + len - line))); line = end + 1) {
			*end = '\0';
			line_read(log, line, each, context);
		}
		/* No node writes a line that fills the buffer, so such bytes are skipped. */
		log->offset += line == data && len == sizeof(data) ? len : line - data;
		if ((size_t)len < size)
			return 0;
	}
}

int logfile_append(const struct logfile *log, const char *lines, size_t len)
{
	return write_once(log->fd, lines, len);
}

int logfile_seal(const struct logfile *log, const char *name)
{
	char path[PATH_MAX], line[128];
	const int err = file_write(path_of(log, name, path), O_CREAT, NULL, 0);

	snprintf(line, sizeof(line), "\n{\"op\":\"seal\",\"next\":\"%s\"}\n", name);
	return err ? err : logfile_append(log, line, strlen(line));
}

void logfile_discard(const struct logfile *log, const char *name)
{
	char path[PATH_MAX];

	unlink(path_of(log, name, path));
}

/* A late node writes the bytes that are there already, and its rename finds no file. */
int logfile_replace(const struct logfile *log, const char *snapshot, size_t len)
{
	char from[PATH_MAX], to[PATH_MAX];
	int err = file_write(path_of(log, log->successor, from), 0, snapshot, len);

	if (err == 0 && rename(from, path_of(log, "log", to)) != 0)
		err = errno;
	return err && logfile_is_replaced(log) ? 0 : err;
}

bool logfile_is_replaced(const struct logfile *log)
{
	char path[PATH_MAX];

	return log->successor[0] && access(path_of(log, log->successor, path), F_OK) != 0 &&
		errno == ENOENT;
}

/* See logfile.h. */
#include "logfile.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "memory.h"
#include "scratch.h"

#define LINES ".jsonl"
#define DRAFT ".draft"
#define SEAL "\n{\"op\":\"seal\",\"next\":\"%s\",\"compacts\":%s}\n"
/* A seal that starts no compaction counts as this many bytes of the log's growth, so that a chain of many short files
 * is compacted too. */
#define SEAL_WEIGHT (64 * 1024)
/* The size of the first read in logfile_read(). It is small because the kernel pins every page of the buffer. */
#define FIRST_READ (16 * 1024)

void logfile_init(struct logfile *log, const char *mount, const char *below)
{
	*log = (struct logfile){.mount = mount, .fd = -1};
	snprintf(log->folder, sizeof(log->folder), "%s/files/items%s", mount, below);
}

static char *path_of(
	const struct logfile *log, const char *name, const char *ending, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, "%s/%.36s%.8s", log->folder, name, ending);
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

/* Returns the sequence number with which the name of a log file begins, or 0 for LOGFILE_FIRST. */
static unsigned long number_of(const char *name)
{
	return strtoul(name, NULL, 16);
}

static void name_make(unsigned long number, char name[ITEM_ID_SIZE])
{
	model_new_id(name);
	snprintf(name, 9, "%08x", (unsigned)number);
	name[8] = '-';
}

int logfile_create(const struct logfile *log, const struct text *lines)
{
	char name[ITEM_ID_SIZE], from[PATH_MAX], to[PATH_MAX];
	int err;

	if (mkdir(log->folder, 0755) != 0 && errno != EEXIST)
		return errno;
	name_make(0, name);
	path_of(log, LOGFILE_FIRST, LINES, to);
	err = file_write(path_of(log, name, DRAFT, from), O_CREAT, lines->data, lines->len);
	if (err == 0 && renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_NOREPLACE) != 0)
		err = errno;
	if (err != 0)
		unlink(from);
	return err && access(to, F_OK) != 0 ? err : 0;
}

int logfile_open(struct logfile *log, const char *name)
{
	char path[PATH_MAX];

	strcpy(log->name, name);
	logfile_close(log);
	log->fd = open(path_of(log, log->name, LINES, path), O_RDWR | O_APPEND | O_CLOEXEC);
	if (log->fd >= 0)
		return 0;
	if (errno != ENOENT)
		return errno;
	/* If files/ is missing too, nothing is mounted. Do not mistake that for an empty database. */
	snprintf(path, sizeof(path), "%s/files", log->mount);
	return access(path, F_OK) == 0 ? ENOENT : ENOTCONN;
}

void logfile_close(struct logfile *log)
{
	if (log->fd >= 0)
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
	log->weight += strlen(line);
	if (strcmp(model_text(json, "op"), "seal") != 0)
		each(context, line, json);
	else if (!model_id(model_text(json, "next"), log->successor))
		log->successor[0] = '\0';
	else if (cJSON_IsTrue(cJSON_GetObjectItem(json, "compacts")))
		log->weight = 0;
	else
		log->weight += SEAL_WEIGHT;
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
			scratch_begin();
			line_read(log, line, each, context);
			scratch_end();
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

void logfile_name_next(const struct logfile *log, char name[ITEM_ID_SIZE])
{
	name_make(number_of(log->name) + 1, name);
}

int logfile_seal(const struct logfile *log, const char *name, bool compacts)
{
	char path[PATH_MAX], line[128];
	int err;

	snprintf(line, sizeof(line), SEAL, name, compacts ? "true" : "false");
	if ((err = file_write(path_of(log, name, LINES, path), O_CREAT, NULL, 0)) ||
		(compacts && (err = file_write(path_of(log, name, DRAFT, path), O_CREAT, NULL, 0))))
		return err;
	return file_write(path_of(log, log->name, LINES, path), O_APPEND, line, strlen(line));
}

/* Removes the files that end in `ending` and whose sequence number is at most that of `name`, except `name` itself.
 * Another file has the same number if two nodes sealed the log at once. Returns 0 or an errno. */
static int earlier_remove(const struct logfile *log, const char *name, const char *ending)
{
	DIR *folder = opendir(log->folder);
	int err = 0;

	if (!folder)
		return errno;
	for (const struct dirent *entry; err == 0 && (errno = 0, entry = readdir(folder));) {
		const char *other = entry->d_name, *dot = strchrnul(other, '.');

		if (dot - other == ITEM_ID_SIZE - 1 && strcmp(dot, ending) == 0 &&
			number_of(other) <= number_of(name) &&
			strncmp(other, name, strlen(name)) != 0 &&
			unlinkat(dirfd(folder), other, 0) != 0 && errno != ENOENT)
			err = errno;
	}
	err = err ? err : errno;
	closedir(folder);
	return err;
}

/* The drafts of earlier snapshots are removed before this draft is renamed, so that a slow node cannot rename an older
 * snapshot over the new one. */
int logfile_replace(const struct logfile *log, const char *name, struct text *snapshot)
{
	char from[PATH_MAX], to[PATH_MAX];
	int err;

	text_printf(snapshot, SEAL, name, "true");
	if (snapshot->failed)
		return ENOMEM;
	if ((err = file_write(path_of(log, name, DRAFT, from), 0, snapshot->data, snapshot->len)) ||
		(err = earlier_remove(log, name, DRAFT)))
		return err;
	if (rename(from, path_of(log, LOGFILE_FIRST, LINES, to)) != 0)
		return errno;
	return earlier_remove(log, name, LINES);
}

/* See contents.h. */
#include "contents.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "core/base/timer.h"
#include "fs/system/clock.h"
#include "quarantine.h"
#include "state_file.h"

#define CONTENTS_DIR "contents"
#define NUMBER 48               /* size of a buffer for a file's name, which is its number */
#define BURIED_NS 5000000000ULL /* how long contents are kept after their file was deleted */
#define LOG_ROOM (256 * 1024)   /* bytes of the disk that are reserved for the log */
#define SWEEP 1000              /* most files that one sweep removes */

void contents_init(struct contents *contents)
{
	*contents = (struct contents){.state = -1, .dir = -1, .sweep_ns = NEVER};
}

void contents_close(struct contents *contents)
{
	for (unsigned i = 0; i < CONTENTS_OPEN; i++)
		if (contents->open[i].node)
			close(contents->open[i].fd);
	file_close(&contents->dir);
	free(contents->buried);
	contents_init(contents);
}

/* Opens the folder "contents", and creates it if it is missing and `make` is true. Returns false, with errno set, on
 * failure. */
static bool folder_open(struct contents *contents, int state, bool make)
{
	const int flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;

	if (contents->state != state) /* the log has moved to another directory */
		contents_close(contents);
	contents->state = state;
	if (contents->dir < 0)
		contents->dir = openat(state, CONTENTS_DIR, flags);
	if (contents->dir < 0 && errno == ENOENT && make && mkdirat(state, CONTENTS_DIR, 0700) == 0)
		contents->dir = openat(state, CONTENTS_DIR, flags);
	return contents->dir >= 0;
}

static const char *node_name(uint64_t node, char name[NUMBER])
{
	snprintf(name, NUMBER, "%" PRIu64, node);
	return name;
}

/* Returns a descriptor for the contents of the file `node`, or -1 with errno set. The caller must not close it: it
 * stays in a cache until enough other files have been used. */
static int node_fd(struct contents *contents, int state, uint64_t node, bool make)
{
	char name[NUMBER];
	int fd;

	for (unsigned i = 0; i < CONTENTS_OPEN && contents->state == state; i++)
		if (contents->open[i].node == node)
			return contents->open[i].fd;
	if (!folder_open(contents, state, make))
		return -1;
	fd = file_open(contents->dir, node_name(node, name), O_RDWR | (make ? O_CREAT : 0));
	if (fd < 0)
		return -1;
	if (contents->open[contents->next].node)
		close(contents->open[contents->next].fd);
	contents->open[contents->next].node = node;
	contents->open[contents->next].fd = fd;
	contents->next = (contents->next + 1) % CONTENTS_OPEN;
	return fd;
}

ssize_t contents_read(struct contents *contents, int state, uint64_t node, uint64_t size,
	char *data, size_t len, uint64_t offset)
{
	const size_t left = offset < size ? (size_t)(size - offset) : 0;
	int fd;

	if (left == 0)
		return 0;
	fd = node_fd(contents, state, node, false);
	return fd < 0 ? -1 : file_read(fd, data, len < left ? len : left, (off_t)offset);
}

/* Truncates the file on disk to `size`, and returns 0 or an errno. Bytes beyond that size may come from a write that
 * was interrupted, and must not reappear as contents. */
static int end_cut(int fd, uint64_t size)
{
	return ftruncate(fd, (off_t)size) == 0 ? 0 : errno;
}

bool contents_room(int fd, size_t more)
{
	struct statvfs disk;

	return fstatvfs(fd, &disk) != 0 || disk.f_bavail * disk.f_frsize > more + LOG_ROOM;
}

int contents_write(struct contents *contents, int state, uint64_t node, uint64_t size,
	const char *data, size_t len, uint64_t offset)
{
	const int fd = node_fd(contents, state, node, true);
	int err = fd < 0 ? errno : 0;

	if (err == 0 && offset + len > size && !contents_room(fd, len))
		err = ENOSPC;
	if (err == 0 && offset > size)
		err = end_cut(fd, size);
	if (err == 0 && (err = file_write_at(fd, data, len, offset)) != 0)
		end_cut(fd, size);
	return err;
}

/* Creates a symbolic link, and replaces one that an earlier server left behind. Returns 0 or an errno. */
static int link_create(int dir, const char *name, const char *target)
{
	int err = symlinkat(target, dir, name) == 0 ? 0 : errno;

	if (err == EEXIST && unlinkat(dir, name, 0) == 0)
		err = symlinkat(target, dir, name) == 0 ? 0 : errno;
	return err;
}

int contents_link(struct contents *contents, int state, uint64_t node, const char *target)
{
	char name[NUMBER];

	if (!folder_open(contents, state, true))
		return errno;
	return link_create(contents->dir, node_name(node, name), target);
}

/* Reads the target of a symbolic link. Returns false, with errno set, on failure. */
static bool link_read(int dir, const char *name, char target[PATH_MAX])
{
	const ssize_t len = readlinkat(dir, name, target, PATH_MAX - 1);

	if (len >= 0)
		target[len] = '\0';
	return len >= 0;
}

bool contents_target(struct contents *contents, int state, uint64_t node, char target[PATH_MAX])
{
	char name[NUMBER];

	return folder_open(contents, state, false) &&
		link_read(contents->dir, node_name(node, name), target);
}

int contents_resize(struct contents *contents, int state, uint64_t node, uint64_t size, uint64_t to)
{
	const int fd = node_fd(contents, state, node, to > 0);
	int err = fd < 0 ? errno : 0;

	if (to == 0 && err == ENOENT)
		return 0;
	if (err == 0 && to > size)
		err = end_cut(fd, size);
	return err == 0 ? end_cut(fd, to) : err;
}

int contents_sync(struct contents *contents, int state, uint64_t node)
{
	const int fd = node_fd(contents, state, node, false);

	if (fd < 0)
		return errno == ENOENT ? 0 : errno;
	if (fsync(fd) != 0 || fsync(contents->dir) != 0 || (!contents->kept && fsync(state) != 0))
		return errno;
	contents->kept = true;
	return 0;
}

void contents_remove(struct contents *contents, int state, uint64_t node)
{
	char name[NUMBER];

	for (unsigned i = 0; i < CONTENTS_OPEN; i++)
		if (contents->open[i].node == node) {
			close(contents->open[i].fd);
			contents->open[i].node = 0;
		}
	if (folder_open(contents, state, false))
		unlinkat(contents->dir, node_name(node, name), 0);
}

void contents_bury(struct contents *contents, uint64_t node)
{
	uint64_t *more = realloc(contents->buried, (contents->n_buried + 1) * sizeof(*more));

	if (!more) /* the next server removes the contents */
		return;
	contents->buried = more;
	more[contents->n_buried++] = node;
	if (contents->sweep_ns == NEVER)
		contents->sweep_ns = clock_mono() + BURIED_NS;
}

void contents_sweep(struct contents *contents, int state)
{
	for (unsigned i = 0; i < SWEEP && contents->n_buried > 0; i++)
		contents_remove(contents, state, contents->buried[--contents->n_buried]);
	contents->sweep_ns = contents->n_buried > 0 ? clock_mono() : NEVER;
}

bool contents_look(
	struct contents *contents, int state, uint64_t node, uint64_t *size, int64_t *mtime_ns)
{
	char name[NUMBER];
	struct stat st;

	if (!folder_open(contents, state, false) ||
		fstatat(contents->dir, node_name(node, name), &st, AT_SYMLINK_NOFOLLOW) != 0)
		return false;
	*size = (uint64_t)st.st_size;
	*mtime_ns = st.st_mtim.tv_sec * 1000000000LL + st.st_mtim.tv_nsec;
	return true;
}

/* Parses a name in the folder "contents": NODE for a file, or NODE.SINCE for a copy from folder_copy(). `since` is 0
 * for a file. Returns false for any other name. */
static bool name_read(const char *name, uint64_t *node, uint64_t *since)
{
	char *end;

	*node = strtoull(name, &end, 10);
	*since = *end == '.' ? strtoull(end + 1, &end, 10) : 0;
	return *node > 0 && !*end;
}

/* Copies a file, with its times if they can be set, or a symbolic link. Returns 0 or an errno. */
static int file_copy(int from, const char *name, int to, const char *copy)
{
	char target[PATH_MAX];

	if (link_read(from, name, target))
		return link_create(to, copy, target);

	int in = file_open(from, name, O_RDONLY);
	int out = in >= 0 ? file_open(to, copy, O_WRONLY | O_CREAT | O_TRUNC) : -1;
	int err = out < 0 ? errno : 0;
	char data[16384];
	ssize_t len = 1;
	struct stat st;

	for (off_t at = 0; err == 0 && len > 0; at += len)
		if ((len = file_read(in, data, sizeof(data), at)) < 0)
			err = errno;
		else
			err = file_write(out, data, (size_t)len);
	if (err == 0 && fstat(in, &st) == 0)
		futimens(out, (struct timespec[]){st.st_atim, st.st_mtim});
	file_close(&in);
	file_close(&out);
	return err;
}

/* Copies each file in the folder `from` into the folder `to`, as NODE.SINCE, where NODE is the file's number. Skips
 * earlier copies. Returns 0 or an errno. */
static int folder_copy(int from, int to, uint64_t since)
{
	DIR *list = folder_list(from);
	const struct dirent *entry;
	uint64_t node, copied;
	char copy[NUMBER];
	int err = 0;

	while (list && err == 0 && (entry = readdir(list))) {
		if (!name_read(entry->d_name, &node, &copied) || copied)
			continue;
		snprintf(copy, sizeof(copy), "%" PRIu64 ".%" PRIu64, node, since);
		err = file_copy(from, entry->d_name, to, copy);
	}
	if (list)
		closedir(list);
	return err == 0 && syncfs(to) != 0 ? errno : err;
}

int contents_move(struct contents *contents, int state, uint64_t since)
{
	struct contents there;
	int err = 0;

	contents_init(&there);
	if (contents->dir >= 0 && !folder_open(&there, state, true))
		err = errno;
	if (err == 0 && contents->dir >= 0 && !file_same(contents->dir, there.dir))
		err = folder_copy(contents->dir, there.dir, since);
	if (err != 0) {
		contents_close(&there);
		return err;
	}
	contents_close(contents);
	*contents = there;
	return 0;
}

/* Handles one name for contents_clean(). Returns true if the contents were quarantined. */
static bool name_clean(
	struct contents *contents, const char *name, uint64_t next, bool damaged, bool stays)
{
	char final[NUMBER], aside[ASIDE_NAME];
	uint64_t node, since;

	if (!name_read(name, &node, &since))
		return false;
	if (since && since <= next && stays)
		renameat(contents->dir, name, contents->dir, node_name(node, final));
	else if (since)
		unlinkat(contents->dir, name, 0);
	else if (!stays && damaged)
		return aside_move(contents->dir, name, aside);
	else if (!stays)
		contents_bury(contents, node);
	return false;
}

unsigned contents_clean(struct contents *contents, int state, uint64_t next, bool damaged,
	contents_stays *stays, const void *context)
{
	DIR *list = folder_open(contents, state, false) ? folder_list(contents->dir) : NULL;
	const struct dirent *entry;
	unsigned kept = 0;

	while (list && (entry = readdir(list)))
		kept += name_clean(contents, entry->d_name, next, damaged,
			stays(context, strtoull(entry->d_name, NULL, 10)));
	if (list)
		closedir(list);
	return kept;
}

/* Locks that are files: by open(2) alone, by open(2) and flock(2), or by flock(2) on an open file. */
#include "locker.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

struct file_lock {
	struct locker base;
	int fd; /* -1 while not open */
	char path[PATH_MAX];
};

/* Opens until no signal interferes; 0 or an errno. */
static int file_open(struct file_lock *file, int flags)
{
	do {
		file->fd = open(file->path, flags | O_CLOEXEC, 0666);
	} while (file->fd < 0 && errno == EINTR);
	return file->fd < 0 ? errno : 0;
}

static int file_close(struct locker *locker)
{
	struct file_lock *file = (struct file_lock *)locker;
	int fd = file->fd;

	file->fd = -1;
	return close(fd) == 0 ? 0 : errno;
}

static void file_destroy(struct locker *locker)
{
	free(locker);
}

static int path_acquire(struct locker *locker)
{
	return file_open((struct file_lock *)locker, O_RDWR);
}

/* Calls flock(2) until no signal interferes; 0 or an errno. */
static int file_flock(const struct file_lock *file, int operation)
{
	while (flock(file->fd, operation) != 0) {
		if (errno != EINTR)
			return errno;
	}
	return 0;
}

static int flock_acquire(struct locker *locker)
{
	struct file_lock *file = (struct file_lock *)locker;
	int err = file_open(file, O_RDWR | O_CREAT);

	if (err != 0)
		return err;
	err = file_flock(file, LOCK_EX);
	if (err != 0)
		file_close(locker);
	return err;
}

static int unlock_acquire(struct locker *locker)
{
	struct file_lock *file = (struct file_lock *)locker;

	return file->fd < 0 ? flock_acquire(locker) : file_flock(file, LOCK_EX);
}

static int unlock_release(struct locker *locker)
{
	return file_flock((struct file_lock *)locker, LOCK_UN);
}

static void unlock_destroy(struct locker *locker)
{
	if (((struct file_lock *)locker)->fd >= 0)
		file_close(locker);
	file_destroy(locker);
}

static const struct locker_ops path_ops = {path_acquire, file_close, file_destroy};
static const struct locker_ops flock_ops = {flock_acquire, file_close, file_destroy};
static const struct locker_ops unlock_ops = {unlock_acquire, unlock_release, unlock_destroy};

static struct locker *file_create(const struct locker_ops *ops, const char *dir, const char *name)
{
	struct file_lock *file = calloc(1, sizeof(*file));
	int length;

	if (file == NULL)
		return NULL;
	file->base.ops = ops;
	file->fd = -1;
	length = snprintf(file->path, sizeof(file->path), "%s/%s", dir, name);
	if (length < 0 || (size_t)length >= sizeof(file->path)) {
		free(file);
		errno = ENAMETOOLONG;
		return NULL;
	}
	return &file->base;
}

struct locker *locker_path_create(const char *dir, const char *name)
{
	return file_create(&path_ops, dir, name);
}

struct locker *locker_flock_create(const char *dir, const char *name)
{
	return file_create(&flock_ops, dir, name);
}

struct locker *locker_unlock_create(const char *dir, const char *name)
{
	return file_create(&unlock_ops, dir, name);
}

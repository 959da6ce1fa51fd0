/* See state_file.h. */
#include "state_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

int file_open(int dir, const char *name, int flags)
{
	int fd = openat(dir, name, flags | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600);
	struct stat st;

	if (fd < 0) {
		if (errno == ELOOP || errno == ENXIO || errno == EISDIR)
			errno = EMEDIUMTYPE;
		return -1;
	}
	if (fstat(fd, &st) == 0) {
		if (S_ISREG(st.st_mode))
			return fd;
		errno = EMEDIUMTYPE;
	}
	file_close(&fd);
	return -1;
}

void file_close(int *fd)
{
	int err = errno;

	if (*fd >= 0)
		close(*fd);
	*fd = -1;
	errno = err;
}

bool file_odd(int dir, const char *name)
{
	struct stat st;

	return fstatat(dir, name, &st, AT_SYMLINK_NOFOLLOW) == 0 && !S_ISREG(st.st_mode);
}

bool file_unreadable(int err)
{
	return err != ENOENT && err != ENOTDIR && err != EMEDIUMTYPE;
}

int file_write(int fd, const char *data, size_t len)
{
	while (len > 0) {
		ssize_t written = write(fd, data, len);

		if (written < 0 && errno == EINTR)
			continue;
		if (written <= 0)
			return written < 0 ? errno : ENOSPC;
		data += written;
		len -= (size_t)written;
	}
	return 0;
}

int file_write_at(int fd, const char *data, size_t len, uint64_t offset)
{
	while (len > 0) {
		const ssize_t written = pwrite(fd, data, len, (off_t)offset);

		if (written < 0 && errno == EINTR)
			continue;
		if (written <= 0)
			return written < 0 ? errno : ENOSPC;
		data += written;
		offset += (uint64_t)written;
		len -= (size_t)written;
	}
	return 0;
}

bool file_shorten(int fd, uint64_t size)
{
	struct stat st;

	return fstat(fd, &st) == 0 && (uint64_t)st.st_size >= size &&
		ftruncate(fd, (off_t)size) == 0;
}

ssize_t file_read(int fd, char *data, size_t len, off_t offset)
{
	size_t done = 0;

	while (done < len) {
		ssize_t got = pread(fd, data + done, len - done, offset + (off_t)done);

		if (got < 0 && errno == EINTR)
			continue;
		if (got < 0)
			return -1;
		if (got == 0)
			break;
		done += (size_t)got;
	}
	return (ssize_t)done;
}

ssize_t file_load(int dir, const char *name, char *text, size_t room)
{
	int fd = file_open(dir, name, O_RDONLY);
	const ssize_t len = fd < 0 ? -1 : file_read(fd, text, room - 1, 0);

	text[len > 0 ? len : 0] = '\0';
	file_close(&fd);
	return len;
}

int file_replace(int dir, const char *name, const char *next, const char *text)
{
	int fd = file_open(dir, next, O_WRONLY | O_CREAT | O_TRUNC);
	int err = fd < 0 ? errno : file_write(fd, text, strlen(text));

	if (err == 0 && (fsync(fd) != 0 || renameat(dir, next, dir, name) != 0 || fsync(dir) != 0))
		err = errno;
	file_close(&fd);
	return err;
}

DIR *folder_list(int folder)
{
	int fd = openat(folder, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	DIR *list = fd >= 0 ? fdopendir(fd) : NULL;

	if (!list)
		file_close(&fd);
	return list;
}

int file_rename(int dir, const char *name, const char *to)
{
	struct stat st;

	if (renameat2(dir, name, dir, to, RENAME_NOREPLACE) == 0)
		return 0;
	if (errno != EINVAL) /* as file systems say that do not know the flag */
		return errno;
	if (fstatat(dir, to, &st, AT_SYMLINK_NOFOLLOW) == 0)
		return EEXIST;
	return renameat(dir, name, dir, to) == 0 ? 0 : errno;
}

static bool same(const struct stat *a, const struct stat *b)
{
	return a->st_dev == b->st_dev && a->st_ino == b->st_ino;
}

bool file_same(int fd, int other)
{
	struct stat a, b;

	return fstat(fd, &a) == 0 && fstat(other, &b) == 0 && same(&a, &b);
}

bool file_same_name(int fd, int dir, const char *name)
{
	struct stat a, b;

	return fstat(fd, &a) == 0 && fstatat(dir, name, &b, AT_SYMLINK_NOFOLLOW) == 0 &&
		same(&a, &b);
}

/* Lists and reads the files that users keep in a mount. See tree.h. */
#include "tree.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/output.h"

char *tree_join(const char *folder, const char *name)
{
	const size_t len = strlen(folder);
	char *path = memory_get(len + strlen(name) + 2);

	strcpy(stpcpy(stpcpy(path, folder), len ? "/" : ""), name);
	return path;
}

const char *tree_split(const char *path, char folder[PATH_MAX])
{
	const char *slash = strrchr(path, '/');

	*(char *)mempcpy(folder, path, slash ? (size_t)(slash - path) : 0) = '\0';
	return slash ? slash + 1 : path;
}

/* Opens `name` in the folder with the descriptor `folder`, and closes that descriptor. Returns the new descriptor, or
 * -1 with errno set: EXDEV if `name` is on another file system. */
static int name_open(int folder, const char *name, int flags)
{
	struct stat outer, inner;
	const int fd = openat(folder, name, flags | O_NOFOLLOW | O_CLOEXEC);
	const int err = fd < 0 || fstat(folder, &outer) < 0 || fstat(fd, &inner) < 0 ? errno
		: outer.st_dev != inner.st_dev                                       ? EXDEV
										     : 0;

	close(folder);
	if (err && fd >= 0)
		close(fd);
	errno = err;
	return err ? -1 : fd;
}

int tree_parent(int root, const char *path, const char **name)
{
	char folder[PATH_MAX], *rest = folder;
	int fd = fcntl(root, F_DUPFD_CLOEXEC, 0);

	*name = tree_split(path, folder);
	while (fd >= 0 && rest && *rest)
		fd = name_open(fd, strsep(&rest, "/"), O_PATH | O_DIRECTORY);
	return fd;
}

static int path_open(int root, const char *path, int flags)
{
	const char *name;
	const int folder = tree_parent(root, path, &name);

	return folder < 0 ? -1 : name_open(folder, *name ? name : ".", flags);
}

/* Reads a regular file into file::data. Returns 0 or an errno. file::stat is read again from the same descriptor: if
 * the file was replaced meanwhile, the first file's owner must not get the contents of the second. */
static int contents_load(int root, const char *path, struct file *file)
{
	const int fd = path_open(root, path, O_RDONLY | O_NONBLOCK);
	struct text *data = &file->data;
	int err = fd < 0 || fstat(fd, &file->stat) < 0 ? errno : 0;

	if (!err && file->stat.st_size > (off_t)ARCHIVE_BYTES)
		err = EFBIG;
	if (!err)
		text_reserve(data, (size_t)file->stat.st_size + 1);
	for (ssize_t len = 1; !err && len != 0 && text_reserve(data, 1);) {
		if ((len = read(fd, data->data + data->len, data->room - data->len)) > 0)
			data->len += (size_t)len;
		else if (len < 0 && errno != EINTR)
			err = errno;
	}
	if (fd >= 0)
		close(fd);
	return err;
}

static int target_load(int fd, struct text *data)
{
	char target[PATH_MAX];
	const ssize_t len = readlinkat(fd, "", target, sizeof(target));

	if (len < 0)
		return errno;
	text_add(data, target, (size_t)len);
	return 0;
}

/* Does the work of tree_load() for the file at `path` below the folder `root`. */
static int file_load(int root, const char *path, struct file *file, bool whole)
{
	const int fd = path_open(root, path, O_PATH);
	int err = fd < 0 || fstat(fd, &file->stat) < 0 ? errno : 0;

	file->kind = S_ISDIR(file->stat.st_mode) ? FILE_FOLDER
		: S_ISLNK(file->stat.st_mode)    ? FILE_SYMLINK
						 : FILE_PLAIN;
	if (!err && whole && file->kind != FILE_FOLDER)
		err = file->kind == FILE_PLAIN ? contents_load(root, path, file)
					       : target_load(fd, &file->data);
	if (fd >= 0)
		close(fd);
	if (whole)
		text_end(&file->data);
	return err;
}

int tree_load(int root, struct file *file, bool whole)
{
	return file_load(root, file->path, file, whole);
}

/* Returns true if the listing can go on despite `err`, and false after a message otherwise. ENOENT is ignored, because
 * a user may remove a file meanwhile. Unless `whole` is true, all errors are ignored. */
static bool error_bear(int err, const char *path, bool whole)
{
	if (!err || err == ENOENT || !whole)
		return true;
	say("cannot export files/%.256s: %s; %s", path, strerror(err),
		err == EACCES ? "run lokt export as root, or make it readable"
			      : "move or remove it, and export again");
	return false;
}

/* Adds the file `name` of the open folder `fd`, whose path is `folder`. */
static bool name_add(
	int fd, struct archive *archive, const char *folder, const char *name, bool whole)
{
	struct file file = {.path = tree_join(folder, name)};
	const int err = tree_is_draft(file.path) ? ENOENT
		: strlen(file.path) >= PATH_MAX  ? ENAMETOOLONG
						 : file_load(fd, name, &file, whole);
	const bool ok = error_bear(err, file.path, whole);

	if (!err) {
		*archive_add_file(archive) = file;
		return true;
	}
	free(file.path);
	text_finish(&file.data);
	return ok;
}

/* Adds the files in the open folder `folder`, whose path is `path`. */
static bool folder_list(int folder, struct archive *archive, const char *path, bool whole)
{
	const int fd = path_open(folder, "", O_RDONLY | O_DIRECTORY);
	DIR *dir = fd < 0 ? NULL : fdopendir(fd);
	const struct dirent *entry;
	bool ok = true;

	if (!dir)
		return error_bear(errno, path, whole);
	for (errno = 0; ok && (entry = readdir(dir)); errno = 0)
		if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
			ok = name_add(folder, archive, path, entry->d_name, whole);
	ok = ok && error_bear(errno, path, whole);
	closedir(dir);
	return ok;
}

/* Replaces `fd`, which is the open folder `from` or -1, by the folder `to`. It goes on from `fd` if `to` lies below it, since a
 * walk from the top costs as much as the folder is deep. Returns the descriptor, or -1 with errno set. */
static int folder_enter(int root, int fd, const char *from, const char *to)
{
	const size_t len = strlen(from);
	const bool below = fd >= 0 && strncmp(from, to, len) == 0 && to[len] == '/';
	const int next =
		path_open(below ? fd : root, below ? to + len + 1 : to, O_PATH | O_DIRECTORY);
	const int err = errno;

	if (fd >= 0)
		close(fd);
	errno = err;
	return next;
}

/* It lists depth first, so that folder_enter() usually has one step to take. */
bool tree_list(int root, struct archive *archive, bool whole)
{
	ARRAY(const char *) pending = {0};
	const char *from = "";
	bool ok = true;
	int fd = -1;

	array_push(&pending, from);
	while (ok && pending.count > 0) {
		const char *path = pending.at[--pending.count];
		const size_t first = archive->files.count;

		fd = folder_enter(root, fd, from, path);
		from = path;
		ok = fd < 0 ? error_bear(errno, path, whole)
			    : folder_list(fd, archive, path, whole);
		for (size_t i = first; i < archive->files.count; i++)
			if (archive->files.at[i].kind == FILE_FOLDER)
				array_push(&pending, archive->files.at[i].path);
	}
	if (fd >= 0)
		close(fd);
	free(pending.at);
	return ok;
}

/* See demo_dir.h. */
#include "demo_dir.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "fs/os/mtab.h"
#include "output.h"
#include "system.h"

/* The demo's directory if it exists, or else its nearest ancestor that does. */
struct foothold {
	char path[PATH_MAX];
	bool in_mount; /* true if it is in a Lokt mount */
};

static bool device_is_lokt(dev_t number)
{
	return mtab_find_lokt(major(number), minor(number), &(struct mount_line){0});
}

static struct foothold foothold_find(const char *dir)
{
	struct foothold foothold = {0};
	char *path = foothold.path;
	struct stat st;

	snprintf(path, PATH_MAX, "%s", dir);
	while (stat(path, &st) != 0 || !S_ISDIR(st.st_mode)) {
		if (strcmp(path, ".") == 0 || strcmp(path, "/") == 0)
			return foothold;
		const char *parent = dirname(path);

		memmove(path, parent, strlen(parent) + 1);
	}
	foothold.in_mount = device_is_lokt(st.st_dev);
	return foothold;
}

/* Tests whether the demo can write in `foothold`, by making a folder with a file of `size` bytes and removing both.
 * access(2) cannot tell, since /proc and parts of a Lokt mount refuse a new folder even to root. Returns 0 or an errno. */
static int foothold_try(const struct foothold *foothold, off_t size)
{
	char folder[PATH_MAX + 16], file[sizeof(folder) + 8];
	int fd, err = 0;

	snprintf(folder, sizeof(folder), "%s/.lokt.XXXXXX", foothold->path);
	if (!mkdtemp(folder))
		return errno;
	snprintf(file, sizeof(file), "%s/file", folder);
	fd = open(file, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0 || ftruncate(fd, size) != 0)
		err = errno;
	if (fd >= 0)
		close(fd);
	folder_remove(AT_FDCWD, folder);
	return err;
}

/* Returns why this part of a Lokt mount cannot hold the demo, or NULL. The mosaic demo fits into files/ or run/ if its
 * picture is small. */
static const char *mount_objection(const struct foothold *foothold, const struct demo_needs *needs)
{
	if (needs->mounts)
		return "the demo cannot mount its own lock service";
	const int err = foothold_try(foothold, needs->largest);

	if (err == EFBIG)
		return "a file cannot be as large as the picture";
	return err ? "the demo cannot create its files" : NULL;
}

/* Returns true if the demo should use `dir` rather than the user's home. Outside a Lokt mount, an existing `dir` is accepted even
 * if it is not writable. A playground may be running there, and `stop` or `clean` must not act on the one in the home instead. */
static bool dir_suits(const char *dir, const struct demo_needs *needs)
{
	const struct foothold foothold = foothold_find(dir);

	if (foothold.in_mount)
		return !mount_objection(&foothold, needs);
	return strcmp(foothold.path, dir) == 0 || foothold_try(&foothold, 0) == 0;
}

static bool folder_is_own(const char *path)
{
	struct stat st;

	return path && *path == '/' && stat(path, &st) == 0 && st.st_uid == geteuid();
}

/* Returns the user's home folder, or NULL. HOME is used only if the user owns that folder, because after `sudo -E` it is
 * another user's. */
static const char *own_home_find(void)
{
	if (folder_is_own(getenv("HOME")))
		return getenv("HOME");
	const struct passwd *user = getpwuid(geteuid());

	return user && folder_is_own(user->pw_dir) ? user->pw_dir : NULL;
}

void demo_dir_choose(char out[PATH_MAX], const char *flag, const struct demo_needs *needs)
{
	const char *root = getenv("LOKT_ROOT"), *home;

	if (flag) {
		snprintf(out, PATH_MAX, "%s", flag);
	} else if (root && *root) {
		snprintf(out, PATH_MAX, "%s/demo/%s", root, needs->name);
	} else {
		snprintf(out, PATH_MAX, ".lokt/demo/%s", needs->name);
		if (!dir_suits(out, needs) && (home = own_home_find()))
			snprintf(out, PATH_MAX, "%s/.lokt/demo/%s", home, needs->name);
	}
}

bool demo_dir_accept(const char *dir, const struct demo_needs *needs)
{
	const struct foothold foothold = foothold_find(dir);
	const char *objection = foothold.in_mount ? mount_objection(&foothold, needs) : NULL;

	if (objection)
		say("%s is inside a Lokt mount, where %s; choose a directory outside it with --dir",
			dir, objection);
	return !objection;
}

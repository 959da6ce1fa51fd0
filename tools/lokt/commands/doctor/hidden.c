/* Looks for files in the directory that is hidden under the mount. A job that started before the mount existed has opened
 * a plain file there, so it runs without a lock. */
#include "doctor.h"

#include <ctype.h>
#include <dirent.h>
#include <fcntl.h>
#include <linux/mount.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/output.h"
#include "base/processes.h"
#include "core/base/mount_advice.h"
#include "fs/os/placeholders.h"
#include "probe.h"

/* Locates the directory that the mount hides. */
struct below {
	const char *root;       /* the mount point */
	char parent[PATH_MAX];  /* the mount point's parent directory */
	struct statx parent_st; /* identifies the file system of `parent` */
};

/* Returns true if the descriptor `fd`, an entry of the /proc/PID/fd directory `dir`, refers to a file that the mount
 * hides. Such a file has a path under the mount point, but is on the parent directory's file system. The check sends no
 * request to the mount. */
static bool descriptor_is_below(const struct below *below, int dir, const char *fd)
{
	const size_t len = strlen(below->root);
	char path[PATH_MAX] = "";
	struct statx st;

	return readlinkat(dir, fd, path, sizeof(path) - 1) > (ssize_t)len &&
		strncmp(path, below->root, len) == 0 && path[len] == '/' &&
		statx(dir, fd, AT_STATX_DONT_SYNC | AT_NO_AUTOMOUNT, 0, &st) == 0 &&
		st.stx_dev_major == below->parent_st.stx_dev_major &&
		st.stx_dev_minor == below->parent_st.stx_dev_minor;
}

static bool process_is_below(const struct below *below, pid_t pid)
{
	char path[64];
	const struct dirent *entry;
	bool found = false;
	DIR *dir;

	snprintf(path, sizeof(path), "/proc/%d/fd", (int)pid);
	dir = opendir(path);
	while (dir && !found && (entry = readdir(dir)))
		found = isdigit((unsigned char)*entry->d_name) &&
			descriptor_is_below(below, dirfd(dir), entry->d_name);
	if (dir)
		closedir(dir);
	return found;
}

/* Appends to `names` the processes that have hidden files open, and returns their number. It misses processes whose
 * descriptors the caller may not read. */
static int processes_find(const struct below *below, char *names, size_t room)
{
	char path[64], command[32];
	int count = 0;

	processes_each(process) {
		if (!process_is_below(below, process.pid))
			continue;
		snprintf(path, sizeof(path), "/proc/%d/comm", (int)process.pid);
		if (!doctor_line(path, command, sizeof(command)))
			strcpy(command, "?");
		text_append(names, room, "%spid %d (%s)", count++ ? ", " : "", (int)process.pid,
			command);
	}
	return count;
}

/* Opens the directory that the mount hides, and returns its descriptor or -1. It goes through a clone of the parent
 * directory's mount, which has nothing mounted in it; see open_tree(2). Only root may make such a clone. */
static int below_open(const struct below *below)
{
	int tree = (int)syscall(
		SYS_open_tree, AT_FDCWD, below->parent, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC);
	int dir = -1;

	if (tree >= 0) {
		dir = openat(
			tree, strrchr(below->root, '/') + 1, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
		close(tree);
	}
	return dir;
}

/* Returns the names of the files that the mount hides, separated by commas, or NULL if they cannot be listed. It runs
 * under probe_run(). */
static char *files_list(const void *below)
{
	char names[FINDING_TEXT / 2] = "";
	const struct dirent *entry;
	const int fd = below_open(below);
	DIR *dir = fd >= 0 ? fdopendir(fd) : NULL;

	if (!dir)
		return NULL;
	while ((entry = readdir(dir)))
		if (entry_is_ordinary(fd, entry->d_name))
			text_append(
				names, sizeof(names), "%s%s", *names ? ", " : "", entry->d_name);
	closedir(dir);
	return strdup(names);
}

/* For probe_run(): returns "" if the mount hides `run` or `locks`, and otherwise NULL. */
static char *lock_directories_find(const void *below)
{
	const int dir = below_open(below);

	if (faccessat(dir, "run", F_OK, 0) == 0 || faccessat(dir, "locks", F_OK, 0) == 0)
		return strdup("");
	return NULL;
}

void hidden_check(struct doctor *doctor)
{
	struct below below = {.root = doctor->mount.root};
	char processes[FINDING_TEXT / 2] = "";
	const char *slash = strrchr(below.root, '/');

	if (!slash)
		return;
	snprintf(
		below.parent, sizeof(below.parent), "%.*s/", (int)(slash - below.root), below.root);
	if (statx(AT_FDCWD, below.parent, AT_STATX_DONT_SYNC, 0, &below.parent_st) != 0)
		return;
	char *files = probe_run(files_list, &below);
	char *locks = files && *files ? probe_run(lock_directories_find, &below) : NULL;

	if (processes_find(&below, processes, sizeof(processes)) > 0)
		doctor_add(doctor, LEVEL_FAIL, "hidden",
			"restart them; locks that they took there have no effect, so " ADVICE_OVERLAP,
			"processes have files open below the mount, from before it was there: %s",
			processes);
	else if (locks)
		doctor_add(doctor, LEVEL_WARN, "hidden", ADVICE_OVERLAP,
			"the mount hides files that were there before: %s", files);
	else if (files && *files)
		doctor_add(doctor, LEVEL_WARN, "hidden",
			"start jobs after the mount; to remove the files, unmount first",
			"the mount hides files that were there before: %s", files);
	else
		doctor_add(doctor, LEVEL_OK, "hidden", "", "no %s below the mount",
			files ? "files are" : "process of yours has files open");
	free(locks);
	free(files);
}

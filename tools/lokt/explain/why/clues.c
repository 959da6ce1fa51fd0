/* See clues.h. */
#include "clues.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "client/proc/process.h"
#include "client/mount/target.h"
#include "client/view/view.h"

#define DIGITS "0123456789"
#define PID_LIMIT 4194304 /* see pid_max in proc(5) */
#define PID_RESERVED 300  /* lower numbers in a text are more often parts of a date */
#define SLACK_S 2         /* for the rounding of two clocks */
/* The process that a PID file names is assumed to start at most this long before the file's creator. */
#define PROMPT_NS 60000000000

/* Returns true if the daemon's pid in `status` is a loktfs process in the caller's /proc. The caller then sees the same
 * pids as the daemon. */
static bool sees_daemon(const struct lock_view *status)
{
	char command[PROCESS_COMMAND];

	process_command(status->daemon_pid, command);
	return strstr(command, "loktfs");
}

static bool began_after(int64_t pid, time_t changed)
{
	const int64_t start_s = process_start_ns(pid) / 1000000000;
	struct timespec up;

	clock_gettime(CLOCK_BOOTTIME, &up);
	return start_s > 0 && time(NULL) - up.tv_sec + start_s > changed + SLACK_S;
}

/* Returns true if another host has made or changed the file. Its pids are then not looked up here. */
static bool is_foreign(const struct file_view *file)
{
	return file->by.remote || *file->written_on;
}

/* Returns the file's creator, or the process for which it was made, if that still runs and is visible. Returns 0 otherwise. */
static int64_t writer_find(const struct file_view *file)
{
	const int64_t creator = file->by.pid, patron = file->for_pid;

	if (creator > 0 && process_start_ns(creator) == file->start_ns)
		return creator;
	return patron > 0 && process_start_ns(patron) == file->for_start_ns ? patron : 0;
}

/* Returns true if the running process `pid` may match the number in the file only by coincidence: it is pid 1 or began
 * long before the file's creator, and the file was made neither by it nor for it. The file's writer is gone, and may
 * have run in a container. On the host, a container's low pids belong to processes that began at boot. */
static bool may_be_namesake(int64_t pid, const struct file_view *file)
{
	const int64_t start_ns = process_start_ns(pid);
	const int64_t creator_ns = file->start_ns;

	if (start_ns == creator_ns || start_ns == file->for_start_ns)
		return false;
	return pid == 1 || (start_ns > 0 && start_ns < creator_ns - PROMPT_NS);
}

/* Returns whether the process that the lock file names (clues::pid) still runs. The pid is looked up in the pid
 * namespace of the file's writer, and clues::outer is set to its number in the caller's namespace. */
static enum life life_find(struct clues *clues, const struct lock_view *status, time_t changed)
{
	const struct file_view *file = &status->file;
	const int64_t writer = writer_find(file);
	const bool nested = writer && process_is_nested(writer);
	const int64_t pid = clues->outer = nested ? process_beside(writer, clues->pid) : clues->pid;

	if (is_foreign(file) || pid < 0)
		return LIFE_UNKNOWN;
	if (pid == 0)
		return LIFE_DEAD;
	if (process_runs(pid) && !writer && may_be_namesake(pid, file))
		return LIFE_UNKNOWN;
	if (process_runs(pid))
		return began_after(pid, changed) ? LIFE_REUSED : LIFE_ALIVE;
	if ((pid == file->by.pid && strcmp(file->pid_status, "dead") == 0) ||
		(pid == file->for_pid && strcmp(file->for_status, "dead") == 0))
		return LIFE_DEAD;
	if (*file->by.host) /* any host may have written it */
		return LIFE_UNKNOWN;
	return sees_daemon(status) && !process_runs_nested(pid) ? LIFE_DEAD : LIFE_UNKNOWN;
}

/* Sets clues::pid from a lock file's contents. If the first line is only a number, that is the pid. In other forms,
 * such as host:1234 or {"pid":1234}, it guesses the first number from PID_RESERVED up that is the pid of some other
 * running process. Failing that, it takes a number that is the pid of the file's creator, or of the process for which
 * the file was made. */
static void pid_find(struct clues *clues, const char *text, const struct file_view *file)
{
	char *end;
	int64_t number = strtoll(text, &end, 10);

	if (number > 0 && number <= PID_LIMIT && strchr("\r\n", end[strspn(end, " ")])) {
		clues->pid = number;
		return;
	}
	for (; (text = strpbrk(text, DIGITS)); text = end) {
		number = strtoll(text, &end, 10);
		if ((file->exists && number == file->by.pid) ||
			(file->for_pid && number == file->for_pid)) {
			clues->pid = number;
		} else if (number >= PID_RESERVED && number <= PID_LIMIT && !is_foreign(file) &&
			process_runs(number)) {
			clues->pid = number;
			clues->guessed = true;
			return;
		}
	}
}

/* Opens a file for reading, without following a symbolic link. Returns -1 with errno set on failure. It calls access(2)
 * first, because a refused open(2) would replace the user's last refusal in the mount's file `why`. */
static int text_open(const char *path)
{
	struct stat st;

	if (lstat(path, &st) == 0 && S_ISREG(st.st_mode) && access(path, R_OK) < 0)
		return -1;
	return open(path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
}

/* Fills in `clues` from the beginning of a file, or from the target of a symbolic link. */
static void text_read(struct clues *clues, const char *path, const struct lock_view *status)
{
	char text[1024];
	struct stat st;
	int fd = text_open(path);
	ssize_t len = fd < 0 ? -1 : read(fd, text, sizeof(text) - 1);

	if (fd < 0 && errno == ELOOP)
		len = readlink(path, text, sizeof(text) - 1);
	if (len < 0 || lstat(path, &st) < 0) {
		clues->error = errno;
	} else {
		text[len] = '\0';
		clues->empty = len == 0;
		pid_find(clues, text, &status->file);
		if (clues->pid)
			clues->life = life_find(clues, status, st.st_ctime);
	}
	if (fd >= 0)
		close(fd);
}

/* Returns true if the mount confirms that the file is neither open nor locked. */
static bool is_unused(const struct mount *mount, const char *path)
{
	char name[SPELLING_ROOM];
	struct lock_view *status = spelling_of_lock(name, path + strlen(mount->root) + 1)
		? lock_status(mount, name)
		: NULL;
	const bool unused =
		status && status->file.exists && status->file.opens == 0 && !status->holders;

	view_free(status);
	return unused;
}

/* Fills in `clues` for a folder that is used as a lock. Such a folder often has a PID file, so this reads the first
 * file in it whose name contains "pid". */
static void folder_read(
	struct clues *clues, const struct target *target, const struct lock_view *status)
{
	char path[PATH_MAX + NAME_MAX + 1];
	DIR *dir = opendir(target->path);
	const struct dirent *entry;

	if (!dir) {
		clues->error = errno;
		return;
	}
	while ((entry = readdir(dir)))
		if (!*clues->inner && strcasestr(entry->d_name, "pid"))
			strcpy(clues->inner, entry->d_name);
		else if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
			clues->crowded = true;
	closedir(dir);
	clues->empty = !*clues->inner && !clues->crowded;
	if (!*clues->inner)
		return;
	snprintf(path, sizeof(path), "%s/%s", target->path, clues->inner);
	clues->crowded |= !is_unused(&target->mount, path);
	text_read(clues, path, status);
	clues->crowded |= !clues->pid;
}

void clues_find(struct clues *clues, const struct target *target, const struct lock_view *status)
{
	struct stat st;

	*clues = (struct clues){0};
	if (lstat(target->path, &st) == 0)
		clues->touched_ms = (int64_t)st.st_mtime * 1000 + st.st_mtim.tv_nsec / 1000000;
	if (strcmp(status->file.type, "folder") == 0)
		folder_read(clues, target, status);
	else
		text_read(clues, target->path, status);
}

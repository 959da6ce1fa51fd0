/* See system.h. */
#include "system.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/mount_advice.h"
#include "output.h"

/* In a build directory, the playground's program is in this subfolder, and lokt is at the top. */
#define BUILD_FOLDER "/tools/demos/playground"

void sleep_ms(int64_t ms)
{
	poll(NULL, 0, (int)ms);
}

bool program_find(char out[PATH_MAX], const char *name)
{
	char self[PATH_MAX] = "", folders[8 * PATH_MAX], *rest = folders;
	const char *path = getenv("PATH"), *folder;

	if (readlink("/proc/self/exe", self, sizeof(self) - 1) > 0)
		*strrchr(self, '/') = '\0';
	if (fnmatch("*" BUILD_FOLDER, self, 0) == 0)
		self[strlen(self) - strlen(BUILD_FOLDER)] = '\0';
	snprintf(folders, sizeof(folders), "%s:%s/../sbin:%s:/usr/local/sbin:/usr/sbin", self, self,
		path ? path : "/usr/bin");
	while ((folder = strsep(&rest, ":")))
		if (*folder == '/' && snprintf(out, PATH_MAX, "%s/%s", folder, name) < PATH_MAX &&
			access(out, X_OK) == 0)
			return true;
	return false;
}

bool program_is_runnable(const char *word)
{
	char path[PATH_MAX];
	struct stat st;

	if (!strchr(word, '/'))
		return *word && program_find(path, word);
	return stat(word, &st) == 0 && S_ISREG(st.st_mode) && access(word, X_OK) == 0;
}

void program_run(const char *const argv[])
{
	char path[PATH_MAX];

	if (*argv[0] == '/')
		execv(argv[0], (char *const *)argv);
	else if (program_find(path, argv[0]))
		execv(path, (char *const *)argv);
	say("cannot run %s: %s; check its installation", argv[0], strerror(errno));
	_exit(127);
}

void descriptor_replace(int target, const char *path, int flags)
{
	int fd = open(path, flags, 0600);

	if (fd >= 0 && fd != target) {
		dup2(fd, target);
		close(fd);
	}
}

/* Returns true once `fd` can be read, or false if monotonic_ms() reaches `end_ms` first. If `end_ms` is 0, there is no
 * deadline, so it returns true at once and read(2) does the waiting. */
static bool input_await(int fd, int64_t end_ms)
{
	struct pollfd input = {.fd = fd, .events = POLLIN};
	const int64_t left_ms = end_ms - monotonic_ms();

	return end_ms == 0 || (left_ms > 0 && poll(&input, 1, (int)left_ms) > 0);
}

/* Reads `fd` into the string `out` until EOF, until `out` is full, or until the deadline `end_ms`. Drops a final newline. */
static void text_read(int fd, char *out, size_t room, int64_t end_ms)
{
	size_t len = 0;
	ssize_t count;

	while (input_await(fd, end_ms) && (count = read(fd, out + len, room - 1 - len)) > 0)
		len += (size_t)count;
	out[len - (len > 0 && out[len - 1] == '\n')] = '\0';
}

/* Starts a program, and reads its output unless `out` is NULL. Returns its pid, or -1. */
static pid_t program_read(
	const char *const argv[], char *out, size_t room, bool quiet, int64_t end_ms)
{
	int ends[2];
	pid_t child;

	output_flush();
	signal(SIGCHLD, SIG_DFL);
	if (pipe2(ends, O_CLOEXEC) != 0)
		return -1;
	if ((child = fork()) == 0) {
		if (out)
			dup2(ends[1], STDOUT_FILENO);
		if (quiet)
			descriptor_replace(STDERR_FILENO, "/dev/null", O_WRONLY);
		program_run(argv);
	}
	close(ends[1]);
	if (out)
		text_read(ends[0], out, room, end_ms);
	close(ends[0]);
	return child;
}

int program_call(const char *const argv[], char *out, size_t room, bool quiet)
{
	const pid_t child = program_read(argv, out, room, quiet, 0);
	int status = -1;

	return child > 0 && waitpid(child, &status, 0) == child && WIFEXITED(status)
		? WEXITSTATUS(status)
		: -1;
}

void program_call_within(const char *const argv[], char *out, size_t room, int64_t limit_ms)
{
	const pid_t child = program_read(argv, out, room, true, monotonic_ms() + limit_ms);

	if (child > 0)
		kill(child, SIGKILL);
}

int folder_make(const char *path, mode_t mode)
{
	char above[PATH_MAX];

	for (const char *slash = path; (slash = strchr(slash + 1, '/'));) {
		snprintf(above, sizeof(above), "%.*s", (int)(slash - path), path);
		mkdir(above, mode);
	}
	return mkdir(path, mode) == 0 || errno == EEXIST ? 0 : errno;
}

pid_t child_fork(int death_signal)
{
	pid_t parent = getpid(), child = fork();

	if (child != 0)
		return child;
	prctl(PR_SET_PDEATHSIG, death_signal);
	if (getppid() != parent) /* the parent ended before prctl() */
		_exit(1);
	return 0;
}

void group_signal(pid_t group, int number)
{
	if (group > 1)
		kill(-group, number);
}

bool group_ended(pid_t group, int *status)
{
	siginfo_t info = {0};

	if (group <= 0 || waitid(P_PID, group, &info, WEXITED | WNOHANG | WNOWAIT) < 0 ||
		!info.si_pid)
		return false;
	group_signal(group, SIGKILL); /* the unreaped leader keeps the id from being reused */
	waitpid(group, status, 0);
	return true;
}

bool group_await(pid_t group, int64_t end_ms)
{
	for (; !group_ended(group, NULL); sleep_ms(5))
		if (group <= 0 || monotonic_ms() >= end_ms)
			return false;
	return true;
}

bool point_mounted(const char *path)
{
	struct statx st;

	if (statx(AT_FDCWD, path, AT_STATX_DONT_SYNC | AT_SYMLINK_NOFOLLOW, 0, &st) < 0)
		return errno == ENOTCONN;
	return st.stx_attributes & STATX_ATTR_MOUNT_ROOT;
}

void mount_detach(const char *path)
{
	pid_t child;
	int status = 0;

	if (umount2(path, MNT_DETACH | UMOUNT_NOFOLLOW) == 0)
		return;
	const struct fusermount helper = fusermount_find();

	child = fork();
	if (child == 0)
		program_run(ARGV(*helper.path ? helper.path : FUSERMOUNT, "-uzq", "--", path));
	if (child > 0)
		waitpid(child, &status, 0);
	if (status != 0 && geteuid() != 0 && access(MTAB, F_OK) != 0)
		say("%s stays mounted: " MTAB_MISSING "; " ADVICE_MTAB, path);
}

const char *file_last_line(const char *path, char *out, size_t room)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t count;
	off_t from;
	char *end;

	*out = '\0';
	if (fd < 0)
		return "";
	from = lseek(fd, 0, SEEK_END) - (off_t)(room - 1);
	count = pread(fd, out, room - 1, from > 0 ? from : 0);
	close(fd);
	out[count > 0 ? count : 0] = '\0';
	end = strrchr(out, '\n');
	if (!end)
		return "";
	*end = '\0';
	end = strrchr(out, '\n');
	return end ? end + 1 : out;
}

int folder_remove(int parent, const char *path)
{
	const struct dirent *entry;
	int fd, err = 0;
	DIR *dir;

	if (unlinkat(parent, path, 0) == 0 || errno == ENOENT ||
		(errno == EISDIR && unlinkat(parent, path, AT_REMOVEDIR) == 0))
		return 0;
	if (errno != ENOTEMPTY && errno != EEXIST) /* a mount point gives EBUSY */
		return errno;
	fd = openat(parent, path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0 || !(dir = fdopendir(fd)))
		return errno;
	while (!err && (entry = readdir(dir)))
		if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
			err = folder_remove(fd, entry->d_name);
	closedir(dir);
	return err || unlinkat(parent, path, AT_REMOVEDIR) == 0 ? err : errno;
}

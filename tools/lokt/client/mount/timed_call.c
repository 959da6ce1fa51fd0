/* See timed_call.h. */
#include "timed_call.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/json.h"

/* A wait counts sleeps of this length instead of reading a clock, so time in which the caller is stopped does not count. */
#define NAP_MS 25
#define END_MS 100
#define IN_TTL_MS 2000

/* Waits up to `ms` for a process to end. Returns false if it still runs. If a sandbox forbids
 * pidfd_open(2), the end is noticed up to NAP_MS late. */
static bool process_wait(pid_t pid, int ms, int *status)
{
	struct pollfd process = {(int)syscall(SYS_pidfd_open, pid, 0), POLLIN, 0};
	bool ended = false;

	for (; !ended && ms > 0; ms -= NAP_MS) {
		const int flags = poll(&process, 1, ms < NAP_MS ? ms : NAP_MS) > 0 ? 0 : WNOHANG;

		ended = TEMP_FAILURE_RETRY(waitpid(pid, status, flags)) != 0;
	}
	if (process.fd >= 0)
		close(process.fd);
	return ended;
}

void timed_call_end(pid_t pid)
{
	int status;

	kill(pid, SIGKILL);
	process_wait(pid, END_MS, &status);
}

/* Waits for a process to end. Returns its exit code, which is an errno, or ETIMEDOUT. */
static int outcome_wait(pid_t pid, int ms)
{
	int status;

	if (process_wait(pid, ms, &status))
		return WIFEXITED(status) ? WEXITSTATUS(status) : EIO;
	timed_call_end(pid);
	return ETIMEDOUT;
}

/* Returns true if `fd` is a folder. It uses only cached attributes, so a mount that hangs cannot block the call. */
static bool is_folder(int fd)
{
	struct statx st;

	return statx(fd, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_TYPE, &st) == 0 &&
		S_ISDIR(st.stx_mode);
}

void descriptors_drop(int kept, int also_kept)
{
	DIR *list = opendir("/proc/self/fd");

	if (!list)
		return;
	for (const struct dirent *entry; (entry = readdir(list));) {
		const int fd = (int)strtol(entry->d_name, NULL, 10);

		if (*entry->d_name == '.' || fd == kept || fd == also_kept || fd == dirfd(list) ||
			is_folder(fd))
			continue;
		close(fd);
		if (fd <= STDERR_FILENO)
			open("/dev/null", O_RDWR);
	}
	closedir(list);
}

/* The child returns its text through a memfd, and its errno as its exit code. */
char *timed_call_with(int ms, int kept, char *(*act)(const void *data), const void *data)
{
	const int fd = memfd_create("timed_call", MFD_CLOEXEC);
	char path[32], *text = NULL;
	pid_t pid;
	int err;

	signal(SIGCHLD, SIG_DFL); /* if it is ignored, the exit code is lost */
	fflush(NULL);
	pid = fork();
	if (pid == 0) {
		descriptors_drop(fd, kept);
		text = act(data);
		_exit(!text || dprintf(fd, "%s", text) < 0 ? errno : 0);
	}
	err = pid < 0 ? errno : outcome_wait(pid, ms);
	snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
	if (err == 0 && !(text = json_slurp(path)))
		err = errno;
	close(fd);
	errno = err;
	return text;
}

char *timed_call(char *(*act)(const void *data), const void *data)
{
	return timed_call_with(TIMED_CALL_MS, -1, act, data);
}

char *timed_call_in_ttl(int64_t ttl_ms, int kept, char *(*act)(const void *data), const void *data)
{
	const int ms = ttl_ms && ttl_ms / 4 < IN_TTL_MS ? (int)(ttl_ms / 4) : IN_TTL_MS;
	struct sigaction chld;

	/* Restore the action of SIGCHLD afterwards, because timed_call_with() changes it and the job would inherit that. */
	sigaction(SIGCHLD, NULL, &chld);
	char *text = timed_call_with(ms, kept, act, data);

	sigaction(SIGCHLD, &chld, NULL);
	return text;
}

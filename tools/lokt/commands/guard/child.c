/* See child.h. */
#include "child.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/output.h"
#include "shell_advice.h"

#define SHELL_FDS 10 /* dash can redirect only the descriptors below */

/* Returns true if MAKEFLAGS names this descriptor as one of make's jobserver. make closes those for a command that it does
 * not take for another make, but leaves the variable. */
static bool is_jobserver(int fd)
{
	const char *at = getenv("MAKEFLAGS");
	int in, out;

	for (; at && (at = strstr(at, "--jobserver-")); at++)
		if (sscanf(at, "--jobserver-%*[a-z]=%d,%d", &in, &out) == 2 &&
			(fd == in || fd == out))
			return true;
	return false;
}

/* Leaves a descriptor open across exec, and says its number in LOKT_FD. Returns false if that fails. */
static bool descriptor_pass(int fd)
{
	char number[16];

	for (int to = STDERR_FILENO + 1; is_jobserver(fd) && to < SHELL_FDS; to++)
		if (!is_jobserver(to) && fcntl(to, F_GETFD) != 0 && dup2(fd, to) == to)
			fd = to; /* it was free, or guard's own */
	snprintf(number, sizeof(number), "%d", fd);
	return fcntl(fd, F_SETFD, 0) == 0 && setenv("LOKT_FD", number, 1) == 0;
}

int command_exec(char **argv, int fd)
{
	if (fd >= 0 && !descriptor_pass(fd)) {
		say("cannot start %s: %s", argv[0], strerror(errno));
		return CODE_ERROR;
	}
	execvp(argv[0], argv);
	const int err = errno;

	say("%s: %s%s", argv[0], err == ENOENT ? "command not found" : strerror(err),
		shell_advice(argv));
	return err == ENOENT ? 127 : 126;
}

/* In the new process: becomes the command, or ends. */
static _Noreturn void child_run(char **argv, int fd, const struct launch *launch, pid_t parent)
{
	char byte;

	prctl(PR_SET_PDEATHSIG, SIGKILL);
	close(launch->gate[1]);
	if (read(launch->gate[0], &byte, 1) != 0 || getppid() != parent)
		_exit(CODE_ERROR);
	sigaction(SIGCHLD, &launch->chld, NULL);
	sigprocmask(SIG_SETMASK, &launch->mask, NULL);
	_exit(command_exec(argv, fd));
}

pid_t child_start(char **argv, int fd, const struct launch *launch)
{
	const pid_t parent = getpid(), child = fork();

	if (child == 0)
		child_run(argv, fd, launch, parent);
	return child;
}

void inheritance_drop(void)
{
	const int null = open("/dev/null", O_RDWR | O_CLOEXEC);
	DIR *folder = opendir("/proc/self/fd");
	const struct dirent *entry;
	struct stat messages;

	dup2(null, STDIN_FILENO);
	dup2(null, STDOUT_FILENO);
	while (folder && (entry = readdir(folder))) {
		const int fd = (int)strtol(entry->d_name, NULL, 10);

		if (fd > STDERR_FILENO && fcntl(fd, F_GETFD) == 0)
			close(fd);
	}
	if (folder)
		closedir(folder);
	if (fstat(STDERR_FILENO, &messages) < 0 || !S_ISREG(messages.st_mode))
		dup2(null, STDERR_FILENO);
	close(null);
	if (chdir("/") < 0)
		say("cannot change to /: %s", strerror(errno));
}

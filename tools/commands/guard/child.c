/* See child.h. */
#include "child.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/output.h"

/* In the new process: becomes the command, or ends. */
static _Noreturn void child_run(char **argv, int fd, const struct launch *launch, pid_t parent)
{
	char number[16];
	int code;

	prctl(PR_SET_PDEATHSIG, SIGKILL);
	close(launch->gate[1]);
	snprintf(number, sizeof(number), "%d", fd);
	if (fcntl(fd, F_SETFD, 0) < 0 || setenv("LOKT_FD", number, 1) < 0 ||
		read(launch->gate[0], number, 1) != 0 || getppid() != parent)
		_exit(CODE_ERROR);
	sigaction(SIGCHLD, &launch->chld, NULL);
	sigprocmask(SIG_SETMASK, &launch->mask, NULL);
	execvp(argv[0], argv);
	code = errno == ENOENT ? 127 : 126;
	say("%s: %s", argv[0], errno == ENOENT ? "command not found" : strerror(errno));
	_exit(code);
}

pid_t child_start(char **argv, int fd, const struct launch *launch)
{
	const pid_t parent = getpid(), child = fork();

	if (child == 0)
		child_run(argv, fd, launch, parent);
	return child;
}

/* Starts the command that guard runs. It alone keeps what guard's caller passed on. */
#ifndef TOOLS_CHILD_H
#define TOOLS_CHILD_H

#include <signal.h>
#include <sys/types.h>

/* What the command inherits from guard's caller, and when it may begin. */
struct launch {
	sigset_t mask;
	struct sigaction chld;
	int gate[2]; /* a pipe; the command begins when all have closed the end for writing */
};

/* Replaces this process by argv[0], with `fd` left open to it, whose number is in LOKT_FD. With -1 it gets no descriptor.
 * If that fails, returns the exit code after a message: 127 (not found), 126 (cannot be run) or CODE_ERROR. */
int command_exec(char **argv, int fd);

/* Does the same in a new process, which is killed when the caller dies. Returns its pid, or -1 with errno set. */
pid_t child_start(char **argv, int fd, const struct launch *launch);

/* Closes what guard's caller passed on, so that no pipe, terminal, folder or other lock is kept. Those descriptors are the
 * ones without FD_CLOEXEC. Messages may still go to a regular file. */
void inheritance_drop(void);

#endif

/* See witness.h. */
#include "witness.h"

#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sibling.h"

#define LATE_MS 20
#define STOPPED_MS 100

/* Answers each signal number with whether that signal is pending. */
static int witness_run(void *socket)
{
	const struct timespec late = {0, LATE_MS * 1000000};
	unsigned char byte;
	sigset_t set;

	prctl(PR_SET_NAME, "lokt-witness");
	dup2((int)(intptr_t)socket, 0);
	closefrom(1);
	while (read(0, &byte, 1) == 1) {
		sigemptyset(&set);
		sigaddset(&set, byte);
		byte = sigtimedwait(&set, NULL, &late) > 0;
		send(0, &byte, 1, MSG_NOSIGNAL);
	}
	return 0;
}

void witness_start(struct witness *witness)
{
	int ends[2];

	*witness = (struct witness){-1, -1};
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0)
		return;
	witness->pid = sibling_start(witness_run, (void *)(intptr_t)ends[1]);
	close(ends[1]);
	witness->socket = ends[0];
}

bool witness_saw(const struct witness *witness, int sig)
{
	struct pollfd answer = {witness->socket, POLLIN, 0};
	unsigned char byte = (unsigned char)sig;

	if (send(witness->socket, &byte, 1, MSG_NOSIGNAL) != 1)
		return false;
	/* The group may have been stopped, and guard continued alone. */
	while (poll(&answer, 1, STOPPED_MS) == 0)
		kill(witness->pid, SIGCONT);
	return read(witness->socket, &byte, 1) == 1 && byte;
}

void witness_stop(const struct witness *witness)
{
	if (witness->pid > 0)
		kill(witness->pid, SIGKILL);
}

void witness_wait(const struct witness *witness)
{
	if (witness->pid > 0)
		waitpid(witness->pid, NULL, 0);
}

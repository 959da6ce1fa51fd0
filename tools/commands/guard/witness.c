/* See witness.h. */
#include "witness.h"

#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/sibling.h"

#define LATE_MS 20
#define STOPPED_MS 100

struct question {
	int sig;
	pid_t sender;
};

/* Takes the pending signals of this number, until one is from that sender. Others were for the witness alone. */
static bool signal_take(const struct question *question)
{
	const struct timespec late = {0, LATE_MS * 1000000};
	siginfo_t info;
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, question->sig);
	while (sigtimedwait(&set, &info, &late) > 0)
		if (info.si_pid == question->sender)
			return true;
	return false;
}

static int witness_run(void *socket)
{
	struct question question;

	prctl(PR_SET_NAME, "lokt-witness");
	dup2((int)(intptr_t)socket, 0);
	closefrom(1);
	while (read(0, &question, sizeof(question)) == sizeof(question))
		send(0, &(bool){signal_take(&question)}, sizeof(bool), MSG_NOSIGNAL);
	return 0;
}

void witness_start(struct witness *witness)
{
	int ends[2];

	*witness = (struct witness){-1, -1};
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0)
		return;
	witness->pid = sibling_start(witness_run, (void *)(intptr_t)ends[1]);
	close(ends[1]);
	witness->socket = ends[0];
}

bool witness_saw(const struct witness *witness, int sig, pid_t sender)
{
	struct pollfd answer = {witness->socket, POLLIN, 0};
	const struct question question = {sig, sender};
	bool saw;

	if (send(witness->socket, &question, sizeof(question), MSG_NOSIGNAL) < 0)
		return false;
	/* The group may have been stopped, and guard continued alone. */
	while (poll(&answer, 1, STOPPED_MS) == 0)
		kill(witness->pid, SIGCONT);
	return read(witness->socket, &saw, sizeof(saw)) > 0 && saw;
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

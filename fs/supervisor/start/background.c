/* See background.h. */
#include "background.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "fs/system/message.h"
#include "notify.h"

/* A service manager listens to the process that it started alone, and that one is about to end: only it can say that
 * `child` takes its place. */
static void place_give(pid_t child)
{
	char state[96];

	snprintf(state, sizeof(state), NOTIFY_SERVES "\nMAINPID=%d", (int)child);
	notify(state);
}

static pid_t starting;
static volatile sig_atomic_t cancelled;

static void start_cancel(int number)
{
	cancelled = number;
	kill(starting, SIGTERM);
}

/* Ctrl-C does not reach the child's own session, so the child would mount after this command has failed. A second Ctrl-C ends
 * this process at once. */
static void interrupt_forward(pid_t child)
{
	const struct sigaction once = {
		.sa_handler = start_cancel, .sa_flags = (int)SA_RESETHAND | SA_RESTART};

	starting = child;
	if (signal(SIGINT, SIG_IGN) != SIG_IGN)
		sigaction(SIGINT, &once, NULL);
}

int background_begin(void)
{
	int ends[2], status;
	char word;

	if (pipe2(ends, O_CLOEXEC) != 0)
		return -1;
	pid_t child = fork();

	if (child < 0)
		return -1;
	if (child == 0) {
		close(ends[0]);
		return setsid() < 0 ? -1 : ends[1];
	}
	close(ends[1]);
	interrupt_forward(child);
	const bool serves = read(ends[0], &word, 1) == 1;

	if (cancelled)
		raise(SIGINT);
	if (serves) {
		place_give(child);
		_exit(EXIT_SUCCESS);
	}
	if (waitpid(child, &status, 0) == child && WIFSIGNALED(status)) /* else it has said why */
		message(LOG_ERR, "cannot mount: the daemon crashed while starting: %s",
			strsignal(WTERMSIG(status)));
	_exit(EXIT_FAILURE);
}

void background_leave(void)
{
	int null;

	message_to_syslog();
	if (chdir("/") != 0)
		message(LOG_WARNING, "cannot leave the current directory: %s; it stays in use",
			strerror(errno));
	if ((null = open("/dev/null", O_RDWR)) < 0)
		return;
	dup2(null, 0);
	dup2(null, 1);
	dup2(null, 2);
	if (null > 2)
		close(null);
}

void background_done(int launcher)
{
	if (launcher < 0)
		return;
	background_leave();
	if (write(launcher, "+", 1) != 1)
		message(LOG_WARNING, "the launching process exited before the mount was ready");
	close(launcher);
}

/* See escape.h. */
#include "mosaic/escape.h"

#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <unistd.h>

#include "base/terminal.h"
#include "base/output.h"

#define LOOK_US 500000
#define LOOKS 8 /* checks in a row with a pending signal before the mount counts as hung */

/* Returns a pending signal that should end the program, or 0. */
static int end_pending(void)
{
	static const int ends[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
	sigset_t pending;

	sigpending(&pending);
	for (size_t i = 0; i < sizeof(ends) / sizeof(*ends); i++)
		if (sigismember(&pending, ends[i]))
			return ends[i];
	return 0;
}

static void *escape_run(void *unused)
{
	int looks = 0, end = 0;

	while (looks < LOOKS) {
		usleep(LOOK_US);
		end = end_pending();
		looks = end ? looks + 1 : 0;
	}
	if (stdscr && !isendwin())
		endwin();
	say("the mount does not answer, so the demo stopped without waiting for it");
	_exit(128 + end);
	return unused;
}

void escape_start(void)
{
	sigset_t all, before;
	pthread_t thread;

	sigfillset(&all); /* so that the other thread gets the signals */
	pthread_sigmask(SIG_SETMASK, &all, &before);
	if (pthread_create(&thread, NULL, escape_run, NULL) == 0)
		pthread_detach(thread);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
}

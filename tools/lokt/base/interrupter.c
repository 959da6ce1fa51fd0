/* See interrupter.h. The timer sends SIGURG, which is ignored by default. Using SIGALRM would disturb an alarm(2) that the
 * process has inherited. */
#include "interrupter.h"

#include <assert.h>

#define REPEAT_MS 100

static void signal_catch(int sig)
{
	(void)sig;
}

void interrupter_start(struct interrupter *interrupter, int64_t ms)
{
	struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGURG};
	const struct itimerspec times = {.it_value = {ms / 1000, ms % 1000 * 1000000},
		.it_interval = {0, REPEAT_MS * 1000000L}};
	sigset_t set;

	assert(!interrupter->runs && ms > 0);
	if (timer_create(CLOCK_MONOTONIC, &event, &interrupter->timer) < 0)
		return;
	interrupter->runs = true;
	sigemptyset(&set);
	sigaddset(&set, SIGURG);
	sigaction(SIGURG, &(struct sigaction){.sa_handler = signal_catch}, &interrupter->action);
	sigprocmask(SIG_UNBLOCK, &set, &interrupter->mask);
	timer_settime(interrupter->timer, 0, &times, NULL);
}

void interrupter_stop(struct interrupter *interrupter)
{
	if (!interrupter->runs)
		return;
	interrupter->runs = false;
	timer_delete(interrupter->timer);
	sigprocmask(SIG_SETMASK, &interrupter->mask, NULL);
	sigaction(SIGURG, &interrupter->action, NULL);
}

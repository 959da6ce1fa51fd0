/* See acquire.h. */
#include "acquire.h"

#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "duration.h"
#include "hold.h"
#include "refusal.h"
#include "request.h"
#include "timed_call.h"

#define PATIENCE_MS 1000

/* Starts the process that prints the notice. A timer would interrupt the wait, and later waiters pass an interrupted one.
 * A thread would turn off deadlock detection. Returns its pid, or -1. */
static pid_t teller_start(const struct mount *mount, const struct request *request)
{
	const pid_t waiter = getpid(), teller = fork();

	if (teller != 0)
		return teller;
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() == waiter && usleep(PATIENCE_MS * 1000) == 0)
		waiting_say(mount, request, waiter);
	_exit(0);
}

static void teller_end(pid_t teller, int64_t start_ms)
{
	kill(teller, SIGKILL);
	if (monotonic_ms() - start_ms < PATIENCE_MS) /* it cannot be stuck in the mount yet */
		waitpid(teller, NULL, 0);
	else
		timed_call_end(teller);
}

int acquire_hold(
	struct hold *hold, const struct mount *mount, const struct request *request, bool quiet)
{
	const int64_t start_ms = monotonic_ms();
	const pid_t teller = quiet || request->try ? -1 : teller_start(mount, request);
	char text[REQUEST_ROOM];
	int err;

	request_write(request, text);
	err = hold_take(hold, mount, text, NULL);
	if (teller > 0)
		teller_end(teller, start_ms);
	return err;
}

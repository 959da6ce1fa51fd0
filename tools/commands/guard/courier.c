/* See courier.h. */
#include "courier.h"

#include <errno.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/duration.h"
#include "child.h"
#include "client/process.h"
#include "renewer.h"

#define RESTART_MS 10000 /* an outcome waits at least this long for the next daemon */

void courier_close(struct watchdog *watchdog)
{
	int64_t term_ms;

	hold_drop(&watchdog->hold);
	if (!watchdog->orphan &&
		hold_term(&watchdog->hold, &watchdog->mount, watchdog->name, &term_ms) != ESTALE)
		watchdog->undelivered = watchdog->orphan = true;
}

/* A daemon that only hangs takes the outcome through the descriptor. That is closed afterwards, unless the daemon is so old
 * that its successor would end the hold without waiting for the outcome. */
_Noreturn void courier_run(struct watchdog *watchdog, int64_t grace_ms)
{
	const int64_t start_ms = boot_ms();
	const int64_t until_ms = start_ms + (grace_ms > RESTART_MS ? grace_ms : RESTART_MS);

	inheritance_drop();
	prctl(PR_SET_NAME, PROCESS_WARDEN);
	setsid();
	do {
		watchdog_deliver(watchdog);
		if (watchdog->awaited)
			courier_close(watchdog);
	} while (watchdog->undelivered && boot_ms() < until_ms && retry_nap(start_ms));
	_exit(0);
}

/* See courier.h. */
#include "courier.h"

#include <errno.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/duration.h"
#include "child.h"
#include "client/proc/process.h"
#include "core/base/outcome.h"
#include "renewer.h"

#define RESTART_MS 10000 /* an outcome waits at least this long for the next daemon */

/* How long a courier waits for guard and the warden to close their descriptors, since they exit at about the same time. */
#define SIBLINGS_MS 1000

/* Tells the daemon the job's outcome, and that the hold's last descriptor is closed. The kernel does not report that
 * close to the daemon of a later mount. */
static void last_close_report(struct watchdog *watchdog)
{
	if (watchdog->outcome != OUTCOME_NONE &&
		hold_report_closed(
			&watchdog->hold, &watchdog->mount, watchdog->name, watchdog->outcome) == 0)
		watchdog->undelivered = false;
}

bool courier_close(struct watchdog *watchdog)
{
	int64_t term_ms;

	watchdog_drop(watchdog);
	if (!watchdog->orphan &&
		hold_term(&watchdog->hold, &watchdog->mount, watchdog->name, &term_ms) != ESTALE)
		watchdog->undelivered = watchdog->orphan = true;
	if (!watchdog->orphan)
		return true;
	if (!watchdog_saw_last_close(watchdog))
		return false;
	last_close_report(watchdog);
	return true;
}

/* If the daemon only hangs, the outcome is sent through the hold's descriptor, which courier_close() then closes. If
 * AWAITS_IOCTL fails, as in a sandbox, the descriptor stays open until the courier exits, because a restarted daemon would
 * end the hold without waiting for the outcome. */
_Noreturn void courier_run(struct watchdog *watchdog, int64_t grace_ms)
{
	const int64_t start_ms = boot_ms();
	const int64_t until_ms = start_ms + (grace_ms > RESTART_MS ? grace_ms : RESTART_MS);

	inheritance_drop();
	prctl(PR_SET_NAME, PROCESS_WARDEN);
	setsid();
	do {
		watchdog_deliver(watchdog);
		const bool closed = !watchdog->awaited || courier_close(watchdog);

		if (!watchdog->undelivered && (closed || boot_ms() >= start_ms + SIBLINGS_MS))
			break;
	} while (boot_ms() < until_ms && retry_nap(start_ms));
	_exit(0);
}

/* The courier is a process that delivers a job's outcome to the daemon of a single host, if that daemon hangs or is down
 * when the job ends. The courier outlives guard. */
#ifndef TOOLS_COURIER_H
#define TOOLS_COURIER_H

#include "watchdog.h"

/* Closes the hold's descriptor after the outcome was reported. Call it only if watchdog::awaited is set. The daemon logs
 * the outcome only with the release, and forgets it in a restart. So unless the daemon confirms that the hold has ended,
 * this sets watchdog::undelivered, to have the outcome sent again. */
void courier_close(struct watchdog *watchdog);

/* Runs the courier in a newly forked process, and exits. It tries to deliver watchdog::outcome for 10 s, or for
 * `grace_ms` if that is longer. */
_Noreturn void courier_run(struct watchdog *watchdog, int64_t grace_ms);

#endif

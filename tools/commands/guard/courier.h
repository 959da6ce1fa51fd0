/* The courier: a process that brings a job's outcome to a single host's daemon that hangs or is down. It outlives guard. */
#ifndef TOOLS_COURIER_H
#define TOOLS_COURIER_H

#include "watchdog.h"

/* Closes the hold's descriptor, after the outcome was reported to a daemon that is watchdog::awaited. The daemon logs the
 * outcome only with the release, so this sets watchdog::undelivered unless the hold has ended. */
void courier_close(struct watchdog *watchdog);

/* Becomes the courier, in a new process. It tries for 10 s, or for a longer `grace_ms`. */
_Noreturn void courier_run(struct watchdog *watchdog, int64_t grace_ms);

#endif

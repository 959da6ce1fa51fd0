/* Has the outcome of a command logged while the rest of its job keeps the lock. On a cluster that waits for a commit. So it has
 * its own thread in the warden, and delays neither a renewal nor the notice of a loss. */
#ifndef TOOLS_EARLY_H
#define TOOLS_EARLY_H

#include "duty.h"

struct early {
	const struct duty *duty;
	const struct watchdog *watchdog; /* for its mount and its name */
	uint32_t outcome;
	_Atomic bool trying; /* the first attempt is on its way; watchdog::news announces its end */
};

/* Starts the thread. It retries until the daemon has answered or the process ends, and prints nothing. */
void early_start(struct early *early, uint32_t outcome);

#endif

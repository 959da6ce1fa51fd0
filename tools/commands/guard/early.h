/* The early outcome: if a command has ended while its descendants keep the lock, the warden has the command's outcome
 * logged at once, before the release. In a cluster that request waits for a commit. So it runs in its own thread of the
 * warden, where it delays neither a renewal nor the detection of a lost hold. */
#ifndef TOOLS_EARLY_H
#define TOOLS_EARLY_H

#include "duty.h"

struct early {
	const struct duty *duty;
	const struct watchdog *watchdog; /* supplies the mount and the lock's name */
	uint32_t outcome;
	/* True while the first attempt to send the outcome runs. watchdog::news becomes readable when that attempt ends. */
	_Atomic bool trying;
};

/* Starts a thread that asks the daemon to log `outcome` now. The thread retries until the daemon has answered or the
 * process ends, and prints nothing. */
void early_start(struct early *early, uint32_t outcome);

#endif

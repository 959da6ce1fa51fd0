/* Asks the daemon to log a command's outcome before the lock is released. The warden sends this "early outcome" when the
 * command has ended but its descendants keep the lock. In a cluster the request waits for etcd, so it gets its own
 * thread, where it cannot delay the renewals and checks of the hold.
 *
 * If guard later kills those descendants, the hold normally ends with `exit` 124 or 1. But the log keeps the command's own
 * outcome if they all hide their descriptors in /proc. It may also keep it if the command had failed, because replacing that
 * failure takes a second report, which may never reach the daemon during an outage. That run is recorded as failed either way. */
#ifndef TOOLS_EARLY_H
#define TOOLS_EARLY_H

#include "duty.h"

struct early {
	const struct duty *duty;
	const struct watchdog *watchdog; /* supplies the mount and the lock's name */
	uint32_t outcome;
	/* True until the first attempt to send the outcome to the daemon has returned. The eventfd watchdog::news then
	 * becomes readable. */
	_Atomic bool trying;
};

/* Starts a thread that asks the daemon to log `outcome` now. The thread retries until the daemon has answered or the
 * process ends, and prints nothing. */
void early_start(struct early *early, uint32_t outcome);

#endif

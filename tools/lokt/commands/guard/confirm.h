/* Confirms and renews the job's hold through calls to the mount, and works out when the hold would count as lost. The
 * watchdog, a thread of the warden, calls these functions; see watchdog.h. */
#ifndef TOOLS_CONFIRM_H
#define TOOLS_CONFIRM_H

#include "watchdog.h"

/* Returns true if this process still has its descriptor of the hold, and the mount behind that descriptor is alive. */
static inline bool watchdog_has_descriptor(const struct watchdog *watchdog)
{
	return !watchdog->known.closed && !watchdog->orphan;
}

/* Makes the first check of the hold, and works out when the hold would count as lost. Also finds out whether the mount
 * belongs to a cluster. Returns 0 or an errno. */
int confirm_begin(struct watchdog *watchdog);

/* Checks that the hold still lasts, renews it if that is due, and publishes its deadline. Returns 0, ESTALE if the hold
 * has ended, or another errno.
 *
 * On a single host the daemon announces a loss by itself, so the check is usually skipped. It is made if `in_doubt` is
 * true, if the descriptor no longer works, or if a renewal is due. */
int confirm_check(struct watchdog *watchdog, bool in_doubt);

/* Returns the milliseconds until the watchdog must check the hold again, or -1 if no check is due. `err` is the result of
 * the last confirm_check(). */
int confirm_wait_ms(const struct watchdog *watchdog, int err);

/* Sets the latest time to kill the job, verdict::last_ms, after the daemon has ended the hold before its deadline. The
 * time depends on the cause in the audit log.
 *
 * After a forced unlock, or any unlock under --under-lease, it is NEVER, so the job gets its full --kill-after. It is 0,
 * which means at once, if the job has shortened its TTL and let it expire. It is also 0 if a lease has ended without an
 * unlock, as in a restore of etcd. */
void confirm_weigh(struct watchdog *watchdog);

#endif

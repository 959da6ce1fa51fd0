/* The watchdog's calls to the mount: they confirm and renew the hold, and publish its deadlines. See watchdog.h. */
#ifndef TOOLS_CONFIRM_H
#define TOOLS_CONFIRM_H

#include "watchdog.h"

/* Returns true if the watchdog's own descriptor of the hold works. */
static inline bool watchdog_has_descriptor(const struct watchdog *watchdog)
{
	return !watchdog->known.closed && !watchdog->orphan;
}

/* Finds out whether the watchdog's mount belongs to a cluster, checks the hold, and sets its first deadline. Returns 0 or
 * an errno. */
int confirm_begin(struct watchdog *watchdog);

/* Checks that the hold still lasts, renews it if that is due, and publishes its deadline. A single host's daemon reports
 * a loss by itself. So there the function reads the hold's state only if `in_doubt` is set, if the hold is known only by
 * its token, or to learn the TTL before a renewal. Returns 0, ESTALE if the hold has ended, or another errno. */
int confirm_check(struct watchdog *watchdog, bool in_doubt);

/* Returns the milliseconds until the watchdog must check the hold again, or -1 if no check is due. `err` is the result of
 * the last confirm_check(). */
int confirm_wait_ms(const struct watchdog *watchdog, int err);

/* Decides how soon the job must be killed, after the daemon has revoked the hold before its deadline. Reads the cause
 * from the log, and sets verdict::last_ms. After a forced unlock that is NEVER, so the job keeps all of its --kill-after.
 * It is 0, which leaves the job no time, if a TTL that the job shortened has expired, or if a lease has ended in another
 * way, as in a restore of etcd. A normal unlock of the lease of --under-lease counts as a forced one. */
void confirm_weigh(struct watchdog *watchdog);

#endif

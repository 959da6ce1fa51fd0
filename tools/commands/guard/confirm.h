/* The watchdog's calls to the mount: they confirm and renew the hold, and publish its deadlines. See watchdog.h. */
#ifndef TOOLS_CONFIRM_H
#define TOOLS_CONFIRM_H

#include "watchdog.h"

/* Returns true if the watchdog's own descriptor of the hold works. */
static inline bool watchdog_has_descriptor(const struct watchdog *watchdog)
{
	return !watchdog->known.closed && !watchdog->orphan;
}

/* Finds out whether the mount is a cluster's, and sets the first deadline. Returns 0 or an errno. */
int confirm_begin(struct watchdog *watchdog);

/* Checks the hold and renews it if that is due. A single host's daemon reports a loss by itself, so the hold is looked at
 * only `in_doubt`, and for its TTL before a renewal. Returns 0, ESTALE if the hold has ended, or another errno. */
int confirm_check(struct watchdog *watchdog, bool in_doubt);

/* Returns the time until the next check, after one that returned `err`. -1: none is needed. */
int confirm_wait_ms(const struct watchdog *watchdog, int err);

/* Moves verdict::last_ms after the daemon has revoked the hold before its deadline. A break by force leaves the job all its
 * time. A TTL that the job has shortened leaves it none, nor does any other end of a lease, such as a restore of etcd. */
void confirm_weigh(struct watchdog *watchdog);

#endif

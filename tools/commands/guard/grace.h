/* How guard --grace takes its lock, so that the job survives an outage. On a single host it takes an ordinary hold
 * without a TTL, which outlives any outage. In a cluster it takes a lease, which the other hosts respect even after this
 * host's session has expired. renewer.h says how that lease is renewed and released. */
#ifndef TOOLS_GRACE_H
#define TOOLS_GRACE_H

#include "duty.h"

#define GRACE_LEAST_MS 5000 /* below it, the margin is less than a lease may end early */
#define GRACE_MOST_MS (24 * 86400000LL) /* the lease's TTL is then the longest duration */

/* Adapts `request` to duty::grace_ms. In a cluster it also sets the label and the TTL of duty::renewer. Returns 0 or an
 * errno. */
int grace_prepare(struct duty *duty, struct request *request);

/* Starts the renewer, takes the lease and writes its slots. With duty::reentered the lease is an ancestor's already. Returns
 * as acquire_hold(). */
int grace_take(struct duty *duty, struct request *request, bool quiet, char slots[SLOTS_TEXT]);

/* Reports the errors of grace_take() that a hold cannot have. Returns false if `err` is another one. */
bool grace_refusal_say(const struct duty *duty, int err);

#endif

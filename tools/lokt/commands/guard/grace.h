/* Takes the lock for guard --grace, in a way that lets the job survive an outage. On a single host that is an ordinary
 * hold without a TTL. In a cluster it is a lease, which the other hosts respect even after this host's session has
 * expired. renewer.h says how the lease is renewed and released.
 *
 * A lease belongs to no process. So deadlock detection ignores it, Ctrl-Z does not stop its renewals, and a job that runs on
 * after it has expired blocks nobody, not even on its own host. */
#ifndef TOOLS_GRACE_H
#define TOOLS_GRACE_H

#include "duty.h"

struct job_slots;

/* The shortest --grace. Below it, guard's safety margin would not cover a lease that the cluster ends slightly early. */
#define GRACE_LEAST_MS 5000
/* The longest --grace: 24 days, for which the lease needs the longest valid TTL. */
#define GRACE_MOST_MS (24 * 86400000LL)

/* Changes `request` so that the lock survives an outage as long as --grace. On a single host the request loses its TTL.
 * In a cluster it becomes the request for a lease, whose owner label and TTL are also stored in duty::renewer. Returns 0
 * or an errno. */
int grace_prepare(struct duty *duty, struct request *request);

/* Starts the process that renews the lease of --grace, takes that lease, and adds its slots to `slots`. If
 * duty::reentered is set, an ancestor has the lease already, so this only starts the process. Returns 0 or an errno. */
int grace_take(struct duty *duty, struct request *request, bool quiet, struct job_slots *slots);

/* Prints a message for an error of grace_take() that is specific to --grace. Returns false if `err` is an ordinary
 * refusal, which the caller must report. */
bool grace_refusal_say(const struct duty *duty, int err);

#endif

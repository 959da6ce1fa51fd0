/* lokt guard --under-lease: runs the command under a lease that the same user has already taken with the same owner label.
 *
 * A separate process renews the lease, even on a single host, and never releases it (see renewer.h). Each renewal uses
 * the TTL that the lease has at that moment. So it never shortens the lease, even if the user changes the TTL. The lease
 * is identified by its token, since the user may unlock and lock again.
 *
 * A host that is cut off from its cluster does not hear of an unlock or a shorter TTL, so its job runs on until 90% of the
 * old TTL has passed. */
#ifndef TOOLS_SUBLEASE_H
#define TOOLS_SUBLEASE_H

#include "duty.h"

struct job_slots;

/* The longest time between two checks that the lease of --under-lease still exists. */
#define SUBLEASE_LOOK_MS 100

/* Finds the lease for --under-lease, renews it once, and starts the process that keeps renewing it. It then sets
 * duty::reentered, and adds the job's slots to `slots`. Returns 0 on success or if there is no such lease. On
 * failure it returns an errno, or -1 after a message. */
int sublease_take(struct duty *duty, struct job_slots *slots);

/* Checks in the lock's status that the lease still exists, and stores its TTL in `lease` if that has changed. Returns 0,
 * ESTALE if the lease has certainly ended, or another errno. */
int sublease_look(const struct renewer *renewer, struct renewed_lease *lease);

/* Renews the lease without changing its TTL. Returns 0 or an errno. An error does not prove that the lease has ended; use
 * sublease_look() for that. */
int sublease_renew(const struct renewer *renewer);

#endif

/* lokt guard --under-lease: runs the command under a lease that the same user has already taken with the same owner label.
 *
 * A renewer keeps the lease, on a single host too, and never releases it. It renews only by the lease's own last TTL.
 * That cannot shorten the lease, whoever else renews it at the same time. The user may change the lease's TTL, and the
 * renewer then follows the new TTL. The user may also unlock and lock again, so the renewer identifies the lease by its
 * token. */
#ifndef TOOLS_SUBLEASE_H
#define TOOLS_SUBLEASE_H

#include "duty.h"

#define SUBLEASE_LOOK_MS 100 /* the longest time between two checks of the lease */

/* Finds the lease for --under-lease, renews it and starts the renewer. On success it sets duty::reentered, and writes the
 * lease's slot numbers to `slots`. Returns 0, also if there is no such lease, an errno of renewer_start(), or -1 after a
 * message. */
int sublease_take(struct duty *duty, char slots[SLOTS_TEXT]);

/* Reads the lease from the lock's status. If its TTL has changed, stores the new TTL in `lease`. Returns 0, ESTALE if the
 * lease has certainly ended, or another errno. */
int sublease_look(const struct renewer *renewer, struct renewed_lease *lease);

/* Renews the lease by its last TTL. Returns 0 or an errno. Only sublease_look() tells whether the lease has ended. */
int sublease_renew(const struct renewer *renewer);

#endif

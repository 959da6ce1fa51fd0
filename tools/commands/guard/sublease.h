/* lokt guard --under-lease: runs the command under a lease that its user and label have already.
 *
 * A renewer keeps the lease, on a single host too, and never releases it. It renews only by the lease's own last TTL. That
 * cannot shorten the lease, whoever else renews it at the same time. The owner may change the TTL, so the renewer follows it.
 * The owner may also unlock and lock again, so the lease is known by its token. */
#ifndef TOOLS_SUBLEASE_H
#define TOOLS_SUBLEASE_H

#include "duty.h"

#define SUBLEASE_LOOK_MS 100 /* between two looks at the lease */

/* Finds the lease, renews it and starts the renewer. It then sets duty::reentered and writes the slots. Returns 0, also if
 * there is no such lease, an errno of renewer_start(), or -1 after a message. */
int sublease_take(struct duty *duty, char slots[SLOTS_TEXT]);

/* Looks at the lease, and publishes a new TTL. Returns 0, ESTALE if the lease has certainly ended, or another errno. */
int sublease_look(const struct renewer *renewer, struct renewed_lease *lease);

/* Renews the lease by its last TTL. Returns 0 or an errno. Only sublease_look() tells whether the lease has ended. */
int sublease_renew(const struct renewer *renewer);

#endif

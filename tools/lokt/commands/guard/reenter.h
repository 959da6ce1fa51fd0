/* Implements guard --reenter, which runs the command under a hold that an ancestor process already has.
 *
 * The inner guard watches the hold by its token, and ends its job when the hold ends. It also keeps a marker open, which
 * is a memfd named after the token. While the outer guard's warden sees that marker, it keeps the lock. So the hold lasts
 * until the inner job has ended.
 *
 * The warden can miss an inner guard that the script starts in the background just before it exits. That is less likely with
 * --max-time, because the warden then keeps watching while any process has the lock's descriptor. With --close none has it.
 *
 * The inner guard asks for no lock, so a cooldown does not block it. If --under-lease is given too, an ancestor's hold is
 * tried first. */
#ifndef TOOLS_REENTER_H
#define TOOLS_REENTER_H

#include <stdbool.h>
#include <stdint.h>

#include "duty.h"

struct job_slots;

#define MARKER_TEXT 64

/* Waits until the mount answers again, if it has an outage and an ancestor process may hold the requested locks. If the
 * mount is gone altogether, it waits only when that ancestor is a guard --grace. The time waited is taken off the
 * request's timeout. `mount` and `flag` are as for mount_look().
 *
 * Returns CODE_OK, even after a timeout, or CODE_ERROR after a message. */
int reenter_await(struct mount *mount, const char *flag, struct request *request, bool quiet);

enum reentry {
	REENTRY_NONE,
	REENTRY_FOUND,
	/* The status cannot be read, and a message has said so. A new request might wait behind the caller's own hold. */
	REENTRY_UNKNOWN,
};

/* Finds out whether this process or an ancestor already holds the requested locks, in the same mode and as the same user.
 * If `lease` is true, it looks instead for a lease with the request's owner label.
 *
 * On success it fills in duty::hold, without a descriptor, and sets `slots` as in job_slots.h. For a lease it also sets
 * the owner label and the TTL in duty::renewer, and the name if the lease has a named slot. It opens a memfd (see
 * marker_name()), which makes an outer guard keep the lock. */
enum reentry reenter_find(struct duty *duty, struct job_slots *slots, bool lease);

/* Returns true if reenter_find() would find an ancestor's hold. It changes nothing, and does not wait. */
bool reenter_is_possible(const struct duty *duty);

/* Writes the name of the memfd that a guard --reenter keeps open while it uses the hold with this token. The outer warden
 * looks for that name in /proc/PID/fd. */
void marker_name(char out[MARKER_TEXT], uint64_t token);

#endif

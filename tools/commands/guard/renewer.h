/* The renewer: the process that keeps the lease of guard --grace in a cluster, see duty.h.
 *
 * A cluster's hold ends with its host's session, and a lease does not. But nothing ends a lease when its job does. So a pipe
 * stands in for the hold's descriptor, and the renewer does what the daemon would do for that:
 *
 *	the renewer sees                          it
 *	the last end for writing closed           releases the lease
 *	the lease broken                          closes the end for reading, which the watchdog and the job notice
 *	no renewal confirmed by the deadline      does the same, and releases the lease once its TTL has passed
 *
 * It starts before the request, so a guard that is killed at any moment leaves no lease. It may hang in the mount, so the
 * job's end never depends on it: the warden has its own timer for the deadline. */
#ifndef TOOLS_RENEWER_H
#define TOOLS_RENEWER_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "client/label.h"
#include "watchdog.h"

/* What the renewer publishes, in shared memory. Only `sole` and `outcome` go the other way. */
struct renewed_lease {
	bool variable;           /* the owner of the lease may change the TTL at any time */
	_Atomic bool sole;       /* the lock admits no second holder; set before renewer_begin() */
	_Atomic int64_t ttl_ms;  /* of the lease; it is written after sent_ms */
	_Atomic int64_t sent_ms; /* CLOCK_BOOTTIME before the last request that was confirmed */
	_Atomic enum hold_state state; /* why the pipe has no reader, once that is so */
	_Atomic uint32_t outcome;      /* of the job, for the release; see core/base/outcome.h */
};

struct renewer {
	const struct mount *mount;
	char name[NAME_MAX + 1]; /* one of the lease's */
	char label[LABEL_ROOM];
	int64_t ttl_ms;
	bool borrowed;   /* the lease is not this guard's, so it is renewed and never released */
	uint64_t token;  /* of the lease of --under-lease, see sublease.h; else 0 */
	int64_t sent_ms; /* with `token`: when guard sent its own renewal */

	/* renewer_start() sets the rest. */
	struct renewed_lease *lease; /* NULL: there is no renewer */
	pid_t pid;
	int channel;
	char link[32]; /* the pipe, as /proc/PID/fd shows it */
};

/* Returns the deadlines of the lease. */
static inline struct deadlines lease_deadlines(const struct renewed_lease *lease)
{
	const int64_t ttl_ms = lease->ttl_ms;

	return (lease->variable ? ttl_deadlines : grace_deadlines)(lease->sent_ms, ttl_ms);
}

/* Sleeps between two attempts that began at `start_ms`. Returns false if a blocked SIGTERM is pending, as from a service
 * manager, but not before the attempts have had TIMED_CALL_MS. */
bool retry_nap(int64_t start_ms);

/* Starts the process, before the lease is requested. Sets `*fd` to the pipe's end for writing. Returns 0 or an errno. */
int renewer_start(struct renewer *renewer, int *fd);

/* Reports the grant, and waits until the lease is known to have nearly all its TTL left. Returns 0, ESTALE if the lease has
 * ended, or EIO if no renewal was confirmed within its TTL. */
int renewer_begin(const struct renewer *renewer);

/* Ends the process after a request that has certainly not been granted. */
void renewer_dismiss(const struct renewer *renewer);

/* Waits until the lease is released, unless another process still has the pipe. The caller has closed its own end. Returns
 * false after TIMED_CALL_MS; the renewer then keeps trying. */
bool renewer_await(const struct renewer *renewer);

#endif

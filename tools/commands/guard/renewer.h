/* The renewer is the process that keeps the lease of guard --grace in a cluster, see duty.h. It also renews the lease of
 * --under-lease, see sublease.h.
 *
 * A cluster's hold ends with its host's session, and a lease does not. But nothing ends a lease when its job does. So a pipe
 * stands in for the hold's descriptor. Guard, the warden and the job have the write end, and the renewer has the read end.
 * The renewer then does for the lease what the daemon does for a hold:
 *
 *	when                                     the renewer
 *	the last write end is closed             releases the lease
 *	the lease is broken                      closes the read end, which the watchdog and the job notice
 *	no renewal is confirmed by the deadline  closes the read end, and releases the lease once its TTL has passed
 *
 * The renewer starts before the lease is requested, so a guard that is killed at any moment leaves no lease behind. The
 * renewer may hang in the mount, so the job's end never depends on it: the warden has its own timer for the deadline. */
#ifndef TOOLS_RENEWER_H
#define TOOLS_RENEWER_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "client/label.h"
#include "watchdog.h"

/* The state of a lease, in memory that the renewer shares with guard and the warden. Once the renewer runs, it writes all
 * members that change, except `sole` and `outcome`. */
struct renewed_lease {
	/* True for --under-lease, where the user who took the lease may change its TTL at any time. */
	bool variable;
	/* True if the lock admits no second holder. Guard sets this before renewer_begin(). */
	_Atomic bool sole;
	_Atomic int64_t ttl_ms; /* the lease's TTL; a change is written after its `sent_ms` */
	/* From when the lease's TTL counts, on CLOCK_BOOTTIME. It is usually when the last confirmed renewal was sent. */
	_Atomic int64_t sent_ms;
	/* How the lease was lost. It is valid only once the renewer's end of the pipe is closed. */
	_Atomic enum hold_state state;
	/* The job's outcome, which the renewer reports when it releases the lease. The warden writes it, or guard if the
	 * warden has died. See core/base/outcome.h. */
	_Atomic uint32_t outcome;
};

struct renewer {
	const struct mount *mount;
	char name[NAME_MAX + 1]; /* the first of the lease's lock names */
	char label[LABEL_ROOM];
	int64_t ttl_ms;
	/* True if this guard did not take the lease. The renewer then renews the lease and never releases it. */
	bool borrowed;
	uint64_t token; /* with --under-lease, the token of that lease (see sublease.h); else 0 */
	/* With --under-lease: when guard itself sent the first renewal, on CLOCK_BOOTTIME. */
	int64_t sent_ms;

	/* renewer_start() sets this member and those below it. */
	struct renewed_lease *lease; /* the memory shared with the renewer, or NULL without one */
	pid_t pid;
	int channel;
	char link[32]; /* the name of the renewer's pipe in /proc/PID/fd, such as "pipe:[123]" */
};

/* Returns the deadlines of the lease. */
static inline struct deadlines lease_deadlines(const struct renewed_lease *lease)
{
	const int64_t ttl_ms = lease->ttl_ms;

	return (lease->variable ? ttl_deadlines : grace_deadlines)(lease->sent_ms, ttl_ms);
}

/* Sleeps briefly before a retry, and returns true if the caller should try again. `start_ms` is when the first attempt
 * began. Returns false if a blocked SIGTERM is pending, as from a service manager, and TIMED_CALL_MS has passed since
 * then. */
bool retry_nap(int64_t start_ms);

/* Forks the renewer. Call it before the lease is requested. Sets `*fd` to the write end of the pipe that stands in for
 * the hold's descriptor. Returns 0 or an errno. */
int renewer_start(struct renewer *renewer, int *fd);

/* Tells the renewer that the lease is granted, and waits until the lease is known to have nearly all its TTL left.
 * Returns 0, ESTALE if the lease has ended, EIO if no renewal was confirmed within one TTL, or ESRCH if the renewer has
 * died. */
int renewer_begin(const struct renewer *renewer);

/* Ends the renewer without a release. Call it only if the request for the lease has certainly not been granted. */
void renewer_dismiss(const struct renewer *renewer);

/* Waits until the renewer has released the lease, or has found that another process still has the pipe's write end. The
 * caller must have closed its own write end. Returns false if that takes longer than TIMED_CALL_MS; the renewer then
 * keeps trying. */
bool renewer_await(const struct renewer *renewer);

#endif

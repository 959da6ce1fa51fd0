/* Runs the renewer, a process that renews the lease under which a job runs. That is the lease of guard --grace in a
 * cluster, or of --under-lease (see sublease.h).
 *
 * Unlike a hold, a lease survives the loss of its host's session, but it does not end with its job. So a pipe takes the
 * place of the hold's descriptor. Guard, the warden and the job have the write end, and the renewer has the read end. The
 * renewer reacts as the daemon would for a hold:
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

#include "client/mount/label.h"
#include "watchdog.h"

/* The state of a job's lease, in memory that guard and the warden share with the renewer, the process that renews the
 * lease. Once the renewer runs, the others write only `outcome`. */
struct renewed_lease {
	/* True if the lease's TTL may change at any time. That is so with --under-lease, where the lease is the
	 * user's. */
	bool variable;
	_Atomic int64_t ttl_ms; /* the lease's TTL. To change it, write `sent_ms` first */
	/* When the lease's current TTL began, on CLOCK_BOOTTIME. That is usually when the last confirmed renewal was
	 * sent. */
	_Atomic int64_t sent_ms;
	/* How the lease was lost. Read it only after the renewing process has closed its pipe, which announces the
	 * loss. */
	_Atomic enum hold_state state;
	/* The job's outcome (core/base/outcome.h), to be reported with the release of the lease. The warden writes it, or
	 * guard if the warden has died. */
	_Atomic uint32_t outcome;
};

struct renewer {
	const struct mount *mount;
	char name[NAME_MAX + 1]; /* a name at which the label has no other lease */
	char label[LABEL_ROOM];
	int64_t ttl_ms;
	/* True if the lease existed before this guard, which then renews it but never releases it. */
	bool borrowed;
	uint64_t token; /* with --under-lease, the token of that lease (see sublease.h); else 0 */
	/* With --under-lease: when guard sent its first renewal of the lease, on CLOCK_BOOTTIME. */
	int64_t sent_ms;

	/* renewer_start() sets the members from here on. */
	/* The memory shared with the renewing process, or NULL if none runs. */
	struct renewed_lease *lease;
	pid_t pid;
	int channel;
	/* How /proc/PID/fd shows the pipe to the renewing process, such as "pipe:[123]". */
	char link[32];
};

/* Returns when the lease must next be renewed, when it counts as lost, and when the job must be killed. */
static inline struct deadlines lease_deadlines(const struct renewed_lease *lease)
{
	const int64_t ttl_ms = lease->ttl_ms;

	return (lease->variable ? ttl_deadlines : grace_deadlines)(lease->sent_ms, ttl_ms);
}

/* Sleeps briefly before a retry. Returns false if the caller should give up instead: a blocked SIGTERM is pending, and
 * TIMED_CALL_MS has passed since the first attempt at `start_ms`. */
bool retry_nap(int64_t start_ms);

/* Forks the process that will renew the lease. Call it before the lease is requested. Sets `*fd` to the write end of a
 * pipe, which takes the place of a hold's descriptor. Returns 0 or an errno. */
int renewer_start(struct renewer *renewer, int *fd);

/* Tells the renewing process that the lease is granted, and waits until it confirms that over 90% of the TTL is left.
 * Returns 0, ESTALE if the lease has ended, EIO if no renewal was confirmed within one TTL, or ESRCH if that process has
 * died. */
int renewer_begin(const struct renewer *renewer);

/* Makes the renewing process exit without releasing the lease. Call it only if the lease was certainly not granted. */
void renewer_dismiss(const struct renewer *renewer);

/* Waits until the renewing process has released the lease, or has found that another process still uses it. The caller
 * must first close its end of the pipe from renewer_start(). Returns false if it gives up after TIMED_CALL_MS; the
 * renewing process then keeps trying. */
bool renewer_await(const struct renewer *renewer);

#endif

/* See confirm.h. */
#include "confirm.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/timerfd.h>

#include "base/duration.h"
#include "base/output.h"
#include "client/cluster.h"
#include "client/log/history.h"
#include "client/proc/process.h"
#include "client/view/view.h"
#include "core/base/ioctls.h"
#include "renewer.h"

#define RETRY_MS 20
#define BEGIN_CHECKS 3
#define ORPHAN_MS 100 /* between checks of a hold that is known only by its token */
/* The time between checks while the watchdog waits for the job to close the hold, or for a stopped guard to
 * continue. */
#define IDLE_MS 1000

/* Reads the cluster's status, and sets `*until_ms` to the time until which this host's holds last if it is cut off
 * now. The clock is read before the request, so a slow reply only makes the result earlier. Returns 0 or an errno. */
static int session_read(struct watchdog *watchdog, int64_t *until_ms)
{
	const int64_t asked_ms = boot_ms();
	struct cluster_view *cluster = cluster_read(&watchdog->mount);

	if (!cluster)
		return errno ? errno : EBADMSG;
	watchdog->loading = cluster->loading;
	*until_ms = asked_ms + cluster->deadline_ms;
	view_free(cluster);
	return 0;
}

/* Returns the state of the hold if its deadline passes at `ms`. */
static enum hold_state state_after(const struct watchdog *watchdog, int64_t ms)
{
	if (ms == watchdog->session.lost_ms)
		return STATE_SESSION_EXPIRED;
	return watchdog->lease ? STATE_GRACE_EXPIRED : STATE_TTL_EXPIRED;
}

/* Publishes the session's deadline or the TTL's, whichever is earlier, to the warden's main thread. Then sets the timer
 * to that deadline. */
static void deadline_set(struct watchdog *watchdog)
{
	const int64_t ms = least(watchdog->session.lost_ms, watchdog->ttl.lost_ms);
	const struct itimerspec when = {.it_value = {ms / 1000, ms % 1000 * 1000000}};

	if (ms != NEVER) {
		watchdog->known.overdue = state_after(watchdog, ms);
		watchdog->known.last_ms = least(watchdog->session.kill_ms, watchdog->ttl.kill_ms);
		watchdog->known.deadline_ms = ms;
	}
	watchdog_publish(watchdog);
	if (ms != NEVER)
		timerfd_settime(watchdog->timer, TFD_TIMER_ABSTIME, &when, NULL);
}

/* Returns the deadlines that follow from the hold's last known TTL, on CLOCK_BOOTTIME. They count from the last
 * renewal that this process made, and ignore any that the job has made since. */
static struct deadlines hold_deadlines(const struct hold *hold)
{
	return ttl_deadlines(boot_ms() - monotonic_ms() + hold->since_ms, hold->ttl_ms);
}

/* Checks that a hold from an earlier mount still exists, outside a cluster. Returns as look() does. Only the lock's
 * status proves that the new mount has the audit log that issued the token, but a large pool's status is expensive
 * to read. So this reads the status once for each new mount, and afterwards only sends TERM_IOCTL with the token. */
static int orphan_look(struct watchdog *watchdog)
{
	const struct mount *mount = &watchdog->mount;
	/* Outside a cluster, ENOTTY means that the hold exists. A sandbox that forbids ioctls may also return ENOTTY,
	 * but `checked_mount_ms` stays 0 there. */
	const bool held = watchdog->checked_mount_ms &&
		hold_term(&watchdog->hold, mount, watchdog->name, &(int64_t){0}) == ENOTTY;
	/* Read the start time after hold_term(), to detect an answer from a newer mount. Read it before the status, so that
	 * a newer mount is never recorded as checked. */
	const int64_t started_ms = mount_started_ms(mount);

	if (held && started_ms == watchdog->checked_mount_ms)
		return 0;
	const int err = hold_look_token(&watchdog->hold, mount, watchdog->name);

	watchdog->checked_mount_ms = err ? 0 : started_ms;
	return err;
}

/* Checks that the hold still exists. Returns 0, ESTALE if it has ended, or another errno if that is not known. While
 * the server loads the cluster's state, it cannot show a lock's status but can renew a hold, so a renewal serves as the
 * check. */
static int look(struct watchdog *watchdog)
{
	int err;

	if (watchdog_has_descriptor(watchdog))
		err = hold_look(&watchdog->hold);
	else if (watchdog->loading)
		err = hold_renew_token(&watchdog->hold, &watchdog->mount, watchdog->name);
	else if (watchdog->orphan && !watchdog->cluster)
		err = orphan_look(watchdog);
	else
		err = hold_look_token(&watchdog->hold, &watchdog->mount, watchdog->name);
	return watchdog->hung_up ? ESTALE : err;
}

/* Checks that the hold exists, and sets `*until_ms` to the deadline of the host's session. If TERM_IOCTL fails, as
 * in a sandbox, this reads the deadline from the status and then checks the hold. That order proves that the
 * deadline belongs to the hold's session, and not to a later one. Returns as look() does. */
static int term_read(struct watchdog *watchdog, int64_t *until_ms)
{
	if (!watchdog->hung_up &&
		hold_term(&watchdog->hold, &watchdog->mount, watchdog->name, until_ms) == 0)
		return 0;
	const int err = session_read(watchdog, until_ms);

	return err ? err : look(watchdog);
}

/* Checks the hold, and updates the deadline of the host's session. The deadline never moves back, although a slow
 * reply, as during a restart of the server, may give an earlier one. Returns as look() does. */
static int session_check(struct watchdog *watchdog)
{
	int64_t until_ms = 0;
	const int err = term_read(watchdog, &until_ms);

	if (err)
		return err;
	if (watchdog->session.lost_ms > until_ms && watchdog->session.lost_ms != NEVER)
		until_ms = watchdog->session.lost_ms;
	if (until_ms - boot_ms() > watchdog->span_ms)
		watchdog->span_ms = until_ms - boot_ms();
	watchdog->session = session_deadlines(until_ms, watchdog->span_ms, boot_ms());
	deadline_set(watchdog);
	return 0;
}

static bool renewal_is_due(const struct watchdog *watchdog)
{
	return hold_deadlines(&watchdog->hold).check_ms <= boot_ms();
}

/* Returns true if a renewal is due, but guard is stopped. */
static bool is_suspended(const struct watchdog *watchdog)
{
	const pid_t guard = watchdog->guard;

	return guard && renewal_is_due(watchdog) && process_state(guard) == 'T';
}

static int renew(struct watchdog *watchdog)
{
	return watchdog_has_descriptor(watchdog)
		? hold_renew(&watchdog->hold)
		: hold_renew_token(&watchdog->hold, &watchdog->mount, watchdog->name);
}

/* Copies the lease's TTL and deadline from the renewer process, and publishes them. Returns ESTALE once the renewer has
 * closed its pipe, which means that the lease is lost, and otherwise 0. */
static int renewer_check(struct watchdog *watchdog)
{
	watchdog->known.ttl_ms = watchdog->lease->ttl_ms;
	watchdog->ttl = lease_deadlines(watchdog->lease);
	deadline_set(watchdog);
	return watchdog->hung_up ? ESTALE : 0;
}

int confirm_check(struct watchdog *watchdog, bool in_doubt)
{
	int err = 0;

	if (watchdog->lease)
		return renewer_check(watchdog);
	/* In a cluster, look() without a descriptor may read the lock's status, which blocks while the server loads its
	 * state. So that case is left to session_check(), which first finds out whether the server is loading. */
	if (watchdog->cluster ? watchdog_has_descriptor(watchdog)
			      : in_doubt || watchdog->orphan || renewal_is_due(watchdog))
		err = look(watchdog);
	if (err == 0 && watchdog->cluster)
		err = session_check(watchdog);
	if (err == 0 && renewal_is_due(watchdog) && !is_suspended(watchdog))
		err = renew(watchdog);
	watchdog->known.ttl_ms = watchdog->hold.ttl_ms;
	if (err != ESTALE) {
		watchdog->ttl = hold_deadlines(&watchdog->hold);
		deadline_set(watchdog);
	}
	return err;
}

void confirm_weigh(struct watchdog *watchdog)
{
	const bool leased = watchdog->lease != NULL;
	int64_t until_ms = 0;
	struct event *event;

	if (boot_ms() >= watchdog->known.deadline_ms ||
		(watchdog->cluster && !leased &&
			(session_read(watchdog, &until_ms) || until_ms <= boot_ms())))
		return;
	event = history_last(
		&watchdog->mount, leased ? "force-break" : "stale-break", watchdog->hold.token);
	/* With --under-lease, a normal unlock by the lease's owner counts as a forced one. */
	if (!event && leased && watchdog->lease->variable)
		event = history_last(&watchdog->mount, "release", watchdog->hold.token);
	watchdog->known.last_ms = (leased ? event != NULL : event == NULL) ? NEVER : 0;
	view_free(event);
}

int confirm_wait_ms(const struct watchdog *watchdog, int err)
{
	const int64_t now_ms = boot_ms();
	const int64_t renewal_ms =
		is_suspended(watchdog) ? now_ms + IDLE_MS : watchdog->ttl.check_ms;
	const int64_t due_ms = least(renewal_ms, watchdog->session.check_ms);
	int64_t wait_ms = due_ms == NEVER ? NEVER : due_ms - now_ms;

	if (watchdog->lease)
		wait_ms = llabs(watchdog->ttl.lost_ms - now_ms) / 3;
	if (watchdog->known.closed)
		wait_ms = least(wait_ms, IDLE_MS);
	if (err)
		wait_ms = watchdog->orphan && !watchdog->hold.ttl_ms ? ORPHAN_MS : RETRY_MS;
	else if (watchdog->orphan || (watchdog->lease && watchdog->lease->variable))
		wait_ms = least(wait_ms, ORPHAN_MS);
	return wait_ms == NEVER ? -1 : wait_ms > 0 ? (int)least(wait_ms, INT_MAX) : 1;
}

/* Finds out whether the mount belongs to a cluster, and sets watchdog::cluster. If TERM_IOCTL succeeds, this also sets
 * the session's first deadline. Returns 0 or an errno. */
static int kind_find(struct watchdog *watchdog)
{
	watchdog->cluster = hold_term(&watchdog->hold, &watchdog->mount, watchdog->name,
				    &watchdog->session.lost_ms) == 0;
	const int err =
		watchdog->cluster ? 0 : cluster_detect(&watchdog->mount, &watchdog->cluster);

	if (err == ENOLCK)
		say("%s: cannot read the status, so a cluster's deadline is not watched; raise max_views=",
			watchdog->name);
	return err == ENOLCK ? 0 : err;
}

/* Replaces the mount's path with one through /proc/self/fd, so that later calls reach this same mount even after a lazy
 * unmount. In a cluster a hold ends with its mount, so a newer mount is of no use. Returns 0 or an errno. */
static int mount_pin(struct mount *mount)
{
	const int root = open(mount->root, O_PATH | O_CLOEXEC);

	if (root < 0)
		return errno;
	snprintf(mount->root, sizeof(mount->root), "/proc/self/fd/%d", root);
	return 0;
}

int confirm_begin(struct watchdog *watchdog)
{
	const bool leased = watchdog->lease != NULL;
	int err;

	watchdog->awaited = !leased && ioctl(watchdog->hold.fd, AWAITS_IOCTL) == 0;
	if (!leased && !watchdog->awaited &&
		((err = kind_find(watchdog)) ||
			(watchdog->cluster && (err = mount_pin(&watchdog->mount)))))
		return err;
	/* After a slow reply, the deadline may have passed already. The job must not start then, so check again. */
	for (int left = BEGIN_CHECKS; left > 0; left--)
		if ((err = confirm_check(watchdog, false)) ||
			watchdog->known.deadline_ms > boot_ms())
			return err;
	return ETIMEDOUT;
}

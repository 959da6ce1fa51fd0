/* Runs the warden's thread that checks and renews the hold. See watchdog.h.
 *
 * The thread keeps the hold's file in an epoll set, where a file stays until the last process has closed it. So epoll
 * still reports a loss after the warden has closed its own descriptor. When the file leaves the set, the hold was
 * released. */
#include "watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/timerfd.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/output.h"
#include "client/cluster.h"
#include "client/log/history.h"
#include "client/proc/process.h"
#include "client/view/view.h"
#include "core/base/ioctls.h"
#include "core/base/outcome.h"
#include "renewer.h"

/* Protects watchdog::published, and is held only to copy it. A process has one watchdog. The courier process (see
 * courier.h) must not take this mutex, since the mutex may have been locked when the courier was forked. */
static pthread_mutex_t publishing = PTHREAD_MUTEX_INITIALIZER;

/* Publishes the hold's state and deadlines (watchdog::known), so that watchdog_verdict() returns them. The watchdog
 * thread calls this after each change. */
static void watchdog_publish(struct watchdog *watchdog)
{
	pthread_mutex_lock(&publishing);
	watchdog->published = watchdog->known;
	pthread_mutex_unlock(&publishing);
}

/* ---- confirming the hold ---- */

/* Confirms and renews the job's hold through calls to the mount, and works out when the hold would count as lost. The
 * watchdog, a thread of the warden, calls these functions; see watchdog.h. */

/* Returns true if this process still has its descriptor of the hold, and the mount behind that descriptor is alive. */
static bool watchdog_has_descriptor(const struct watchdog *watchdog)
{
	return !watchdog->known.closed && !watchdog->orphan;
}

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

/* Checks that the hold still lasts, renews it if that is due, and publishes its deadline. Returns 0, ESTALE if the hold
 * has ended, or another errno.
 *
 * On a single host the daemon announces a loss by itself, so the check is usually skipped. It is made if `in_doubt` is
 * true, if the descriptor no longer works, or if a renewal is due. */
static int confirm_check(struct watchdog *watchdog, bool in_doubt)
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

/* Sets the latest time to kill the job, verdict::last_ms, after the daemon has ended the hold before its deadline. The
 * time depends on the cause in the audit log.
 *
 * After a forced unlock, or any unlock under --under-lease, it is NEVER, so the job gets its full --kill-after. It is 0,
 * which means at once, if the job has shortened its TTL and let it expire. It is also 0 if a lease has ended without an
 * unlock, as in a restore of etcd. */
static void confirm_weigh(struct watchdog *watchdog)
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

/* Returns the milliseconds until the watchdog must check the hold again, or -1 if no check is due. `err` is the result of
 * the last confirm_check(). */
static int confirm_wait_ms(const struct watchdog *watchdog, int err)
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
 * unmount. In a cluster guard kills its job when the mount ends, so a newer mount is of no use. Returns 0 or an errno. */
static int mount_pin(struct mount *mount)
{
	const int root = open(mount->root, O_PATH | O_CLOEXEC);

	if (root < 0)
		return errno;
	snprintf(mount->root, sizeof(mount->root), "/proc/self/fd/%d", root);
	return 0;
}

/* Makes the first check of the hold, and works out when the hold would count as lost. Also finds out whether the mount
 * belongs to a cluster. Returns 0 or an errno. */
static int confirm_begin(struct watchdog *watchdog)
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

/* ---- the thread ---- */

/* The watchdog's thread holds this mutex while it works, and frees it while it sleeps. watchdog_halt() takes the mutex to
 * keep that thread asleep. */
static pthread_mutex_t checking = PTHREAD_MUTEX_INITIALIZER;

/* Publishes the verdict, and wakes the main thread. */
static void announce(struct watchdog *watchdog)
{
	watchdog_publish(watchdog);
	eventfd_write(watchdog->news, 1);
}

static bool is_dead(int err)
{
	return err == ENOTCONN || err == ECONNABORTED;
}

/* Returns true if some process may still have the hold open. Once this process has closed its descriptor, that is read
 * from /proc/self/fdinfo, which has a line "tfd:" for each file in the epoll set. */
static bool is_open(const struct watchdog *watchdog)
{
	char path[48], *text;
	const char *first;
	bool found;

	if (watchdog->borrowed)
		return !watchdog->letting_go;
	if (watchdog->hold.fd >= 0)
		return true;
	snprintf(path, sizeof(path), "/proc/self/fdinfo/%d", watchdog->epoll);
	text = json_slurp(path);
	first = text ? strstr(text, "tfd:") : NULL;
	found = !first || strstr(first + 1, "tfd:"); /* one line is for `wake` */
	free(text);
	return found;
}

/* Updates the hold's state from `err`, the result of a check. If anything has changed, publishes it and wakes the main
 * thread. */
static void judge(struct watchdog *watchdog, int err)
{
	if (!is_open(watchdog))
		watchdog->known.state = STATE_RELEASED;
	else if (err == ESTALE)
		watchdog->known.state = watchdog->lease ? watchdog->lease->state : STATE_REVOKED;
	else if (is_dead(err) && watchdog->cluster)
		watchdog->known.state = STATE_DAEMON_ENDED;
	else if (err && !watchdog->cluster && !watchdog->known.trouble)
		watchdog->known.trouble = err;
	else
		return;
	announce(watchdog);
	if (watchdog->known.state == STATE_REVOKED) {
		confirm_weigh(watchdog);
		announce(watchdog);
	}
}

/* Adds the hold's descriptor to the epoll set, unless it is there already. The kernel then polls the daemon, so this
 * may block. Returns 0 or an errno. */
static int listen_begin(struct watchdog *watchdog)
{
	struct epoll_event event = {.events = EPOLLET, .data.fd = watchdog->hold.fd};

	/* EEXIST is no error: the guard process shares the epoll set with its warden, which has usually added the
	 * descriptor already. */
	if (!watchdog->listens &&
		epoll_ctl(watchdog->epoll, EPOLL_CTL_ADD, event.data.fd, &event) && errno != EEXIST)
		return errno;
	watchdog->listens = true;
	return 0;
}

void watchdog_drop(struct watchdog *watchdog)
{
	if (watchdog->hold.fd >= 0)
		listen_begin(watchdog);
	hold_drop(&watchdog->hold);
}

bool watchdog_saw_last_close(const struct watchdog *watchdog)
{
	return watchdog->listens && !watchdog->borrowed && !is_open(watchdog);
}

static void descriptor_close(struct watchdog *watchdog)
{
	hold_drop(&watchdog->hold);
	if (!is_open(watchdog))
		watchdog->known.state = STATE_RELEASED;
	watchdog->known.closed = true;
	announce(watchdog);
}

/* Sends the job's outcome to the daemon, identifying the hold by its token. Returns true if the outcome was delivered
 * or refused for good, and false if the caller should try again. */
static bool outcome_deliver(struct watchdog *watchdog, uint32_t outcome)
{
	const int err =
		hold_report_token(&watchdog->hold, &watchdog->mount, watchdog->name, outcome);

	return err == 0 || err == ESTALE || err == EINVAL || err == EPERM;
}

/* If the hold is an orphan (see watchdog::orphan), each check sends the outcome again, since the daemon keeps it only
 * in memory. */
void watchdog_deliver(struct watchdog *watchdog)
{
	const uint32_t outcome = watchdog->outcome;
	const bool due = outcome != watchdog->sent && watchdog_has_descriptor(watchdog);
	const int err = due ? hold_report(&watchdog->hold, outcome) : 0;

	if (!watchdog->cluster && (is_dead(err) || err == ESHUTDOWN))
		watchdog->orphan = true;
	if (watchdog->orphan && outcome != OUTCOME_NONE)
		watchdog->undelivered = !outcome_deliver(watchdog, outcome);
	if (outcome != watchdog->sent) {
		watchdog->sent = outcome;
		eventfd_write(watchdog->news, 1);
	}
}

/* Checks the hold once, and publishes the result. `events` are what epoll has reported for the hold: the daemon reports
 * a loss with EPOLLHUP, while EPOLLERR alone comes from the kernel, when the mount is dead or the lease's pipe has no
 * reader. Returns 0 or an errno, as confirm_check() does. */
static int step(struct watchdog *watchdog, uint32_t events, bool in_doubt)
{
	/* Read `letting_go` before the outcome. The main thread sets them in the opposite order, so the outcome is sent
	 * before the descriptor is closed. */
	const bool letting_go = watchdog->letting_go;
	int err;

	watchdog->busy_ms = boot_ms();
	watchdog_deliver(watchdog);
	err = listen_begin(watchdog);
	watchdog->hung_up |= (events & (watchdog->lease ? EPOLLERR : EPOLLHUP)) != 0;
	if (err == 0 && letting_go && !watchdog->known.closed)
		descriptor_close(watchdog);
	if (err == 0 && watchdog->known.state == STATE_HELD)
		err = confirm_check(watchdog, in_doubt || events);
	if (!watchdog->cluster && (is_dead(err) || (watchdog->known.closed && events)))
		watchdog->orphan = true;
	judge(watchdog, err);
	watchdog->busy_ms = 0;
	return err;
}

static void *watchdog_run(void *data)
{
	struct watchdog *watchdog = data;
	struct epoll_event event;

	pthread_mutex_lock(&checking);
	for (int err = step(watchdog, 0, false); watchdog->known.state == STATE_HELD;) {
		const int wait_ms = confirm_wait_ms(watchdog, err);

		pthread_mutex_unlock(&checking);
		if (epoll_wait(watchdog->epoll, &event, 1, wait_ms) < 1)
			event.events = 0;
		pthread_mutex_lock(&checking);
		err = step(watchdog, event.events & (EPOLLERR | EPOLLHUP), err != 0);
	}
	pthread_mutex_unlock(&checking);
	return NULL;
}

int watchdog_init(struct watchdog *watchdog, const struct mount *mount, const char *names,
	const struct hold *hold, struct renewed_lease *lease)
{
	struct epoll_event wake = {.events = EPOLLIN | EPOLLET};

	*watchdog = (struct watchdog){.known = {.last_ms = NEVER, .deadline_ms = NEVER},
		.mount = *mount,
		.hold = *hold,
		.lease = lease,
		.cluster = lease != NULL,
		.borrowed = hold->fd < 0,
		.listens = hold->fd < 0,
		.orphan = hold->fd < 0,
		.ttl = NO_DEADLINES,
		.session = NO_DEADLINES};
	snprintf(watchdog->name, sizeof(watchdog->name), "%.*s", (int)strcspn(names, "+"), names);
	if ((watchdog->timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC)) < 0 ||
		(watchdog->news = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) < 0 ||
		(watchdog->wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) < 0 ||
		(watchdog->epoll = epoll_create1(EPOLL_CLOEXEC)) < 0 ||
		epoll_ctl(watchdog->epoll, EPOLL_CTL_ADD, watchdog->wake, &wake) < 0)
		return errno;
	const int err = confirm_begin(watchdog);

	if (err) {
		close(watchdog->timer);
		close(watchdog->news);
		close(watchdog->wake);
		close(watchdog->epoll);
	}
	return err;
}

int watchdog_start(struct watchdog *watchdog)
{
	pthread_t thread;

	return pthread_create(&thread, NULL, watchdog_run, watchdog);
}

void watchdog_wake(const struct watchdog *watchdog)
{
	eventfd_write(watchdog->wake, 1);
}

bool watchdog_halt(const struct watchdog *watchdog)
{
	return pthread_mutex_trylock(&checking) == 0 || watchdog_verdict(watchdog).stuck;
}

struct verdict watchdog_verdict(const struct watchdog *watchdog)
{
	const int64_t busy_ms = watchdog->busy_ms;

	pthread_mutex_lock(&publishing);
	struct verdict verdict = watchdog->published;

	pthread_mutex_unlock(&publishing);
	verdict.renewed = watchdog->lease && boot_ms() < lease_deadlines(watchdog->lease).lost_ms;
	verdict.stuck = busy_ms && boot_ms() - busy_ms > PAUSED_MS;
	return verdict;
}

void watchdog_report(struct watchdog *watchdog, uint32_t outcome)
{
	if (watchdog->lease) {
		watchdog->lease->outcome = outcome;
		return;
	}
	watchdog->outcome = outcome;
	watchdog_wake(watchdog);
}

bool watchdog_is_reporting(const struct watchdog *watchdog)
{
	return watchdog->outcome != watchdog->sent &&
		watchdog_verdict(watchdog).state == STATE_HELD;
}

void watchdog_let_go(struct watchdog *watchdog)
{
	watchdog->letting_go = true;
	watchdog_wake(watchdog);
}

/* Runs the warden's thread that checks and renews the hold. See watchdog.h.
 *
 * The thread keeps the hold's file in an epoll set, where a file stays until the last process has closed it. So epoll
 * still reports a loss after the warden has closed its own descriptor. When the file leaves the set, the hold was
 * released. */
#include "watchdog.h"

#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>

#include "base/duration.h"
#include "base/json.h"
#include "confirm.h"
#include "core/base/outcome.h"
#include "renewer.h"

/* Protects watchdog::published, and is held only to copy it. A process has one watchdog. The courier process (see
 * courier.h) must not take this mutex, since the mutex may have been locked when the courier was forked. */
static pthread_mutex_t publishing = PTHREAD_MUTEX_INITIALIZER;

/* The watchdog's thread holds this mutex while it works, and frees it while it sleeps. watchdog_halt() takes the mutex to
 * keep that thread asleep. */
static pthread_mutex_t checking = PTHREAD_MUTEX_INITIALIZER;

void watchdog_publish(struct watchdog *watchdog)
{
	pthread_mutex_lock(&publishing);
	watchdog->published = watchdog->known;
	pthread_mutex_unlock(&publishing);
}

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
	return confirm_begin(watchdog);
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

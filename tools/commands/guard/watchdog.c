/* See watchdog.h. An open file stays in an epoll set until its last descriptor is closed, in whatever process (epoll(7)). So
 * the set reports the loss of a hold that this process has let go, and shows when it was released. */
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
#include <unistd.h>

#include "base/duration.h"
#include "client/cluster.h"
#include "client/history.h"
#include "base/json.h"
#include "base/output.h"
#include "client/process.h"
#include "core/base/ioctls.h"
#include "core/base/outcome.h"
#include "renewer.h"

#define RETRY_MS 20
#define BEGIN_CHECKS 3
#define ORPHAN_MS 100 /* between two looks at a hold that the new mount keeps */
#define IDLE_MS 1000  /* between two looks at whether it is still open, or guard still stopped */

static bool is_dead(int err)
{
	return err == ENOTCONN || err == ECONNABORTED;
}

/* Reads until when this host's holds last. The time is taken first, so a slow reply only shortens the result. */
static int session_read(struct watchdog *watchdog, int64_t *until_ms)
{
	const int64_t asked_ms = boot_ms();
	cJSON *cluster = cluster_read(&watchdog->mount);

	if (!cluster)
		return errno ? errno : EBADMSG;
	watchdog->loading = json_is(cluster, "state", "loading");
	*until_ms = asked_ms + json_int(cluster, "deadline_ms", 0);
	cJSON_Delete(cluster);
	return 0;
}

/* Publishes the earlier of the deadlines, and sets the timer to it. */
static void deadline_set(struct watchdog *watchdog)
{
	const int64_t ms = least(watchdog->session.lost_ms, watchdog->ttl.lost_ms);
	const struct itimerspec when = {.it_value = {ms / 1000, ms % 1000 * 1000000}};

	if (ms == NEVER)
		return;
	watchdog->overdue = ms == watchdog->session.lost_ms ? FATE_SESSION
		: watchdog->tenure                          ? FATE_GRACE
							    : FATE_TTL;
	watchdog->last_ms = least(watchdog->session.kill_ms, watchdog->ttl.kill_ms);
	watchdog->deadline_ms = ms;
	timerfd_settime(watchdog->timer, TFD_TIMER_ABSTIME, &when, NULL);
}

/* The job may have changed the TTL since the last renewal. The hold then lasts at least as long as this says. */
static struct deadlines hold_deadlines(const struct hold *hold)
{
	return ttl_deadlines(boot_ms() - monotonic_ms() + hold->since_ms, hold->ttl_ms);
}

static bool has_descriptor(const struct watchdog *watchdog)
{
	return !watchdog->closed && !watchdog->orphan;
}

/* Returns 0, ESTALE if the hold has ended, or another errno if that is not known. A loading server has no status of a lock, but
 * renews a hold that it has. */
static int look(struct watchdog *watchdog)
{
	int err;

	if (has_descriptor(watchdog))
		err = hold_look(&watchdog->hold);
	else if (watchdog->loading)
		err = hold_renew_token(&watchdog->hold, &watchdog->mount, watchdog->name);
	else
		err = hold_look_token(&watchdog->hold, &watchdog->mount, watchdog->name);
	return watchdog->hung_up ? ESTALE : err;
}

/* Confirms the hold, and reads until when its session lasts. An old daemon needs many requests for that, and a second look to
 * prove that the deadline is not that of a later session. Returns as look(). */
static int term_read(struct watchdog *watchdog, int64_t *until_ms)
{
	if (!watchdog->hung_up &&
		hold_term(&watchdog->hold, &watchdog->mount, watchdog->name, until_ms) == 0)
		return 0;
	const int err = session_read(watchdog, until_ms);

	return err ? err : look(watchdog);
}

/* The known deadline still holds if a slow reply, as during a restart of the server, gives an earlier one. */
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
	return has_descriptor(watchdog)
		? hold_renew(&watchdog->hold)
		: hold_renew_token(&watchdog->hold, &watchdog->mount, watchdog->name);
}

/* Takes the deadline from the renewer. Returns ESTALE once that process has closed the pipe. */
static int tenure_check(struct watchdog *watchdog)
{
	watchdog->ttl_ms = watchdog->tenure->ttl_ms;
	watchdog->ttl = tenure_deadlines(watchdog->tenure);
	deadline_set(watchdog);
	return watchdog->hung_up ? ESTALE : 0;
}

/* Checks the hold and renews it if that is due. A single host's daemon reports a loss by itself, so the hold is looked at
 * only `in_doubt`, and for its TTL before a renewal. Returns as look(). */
static int check(struct watchdog *watchdog, bool in_doubt)
{
	int err = 0;

	if (watchdog->tenure)
		return tenure_check(watchdog);
	/* The status of a lock waits during a load. So without a descriptor only session_check() looks, since it notices a load. */
	if ((watchdog->cluster && has_descriptor(watchdog)) ||
		(!watchdog->cluster && (in_doubt || watchdog->orphan || renewal_is_due(watchdog))))
		err = look(watchdog);
	if (err == 0 && watchdog->cluster)
		err = session_check(watchdog);
	if (err == 0 && renewal_is_due(watchdog) && !is_suspended(watchdog))
		err = renew(watchdog);
	watchdog->ttl_ms = watchdog->hold.ttl_ms;
	if (err != ESTALE) {
		watchdog->ttl = hold_deadlines(&watchdog->hold);
		deadline_set(watchdog);
	}
	return err;
}

/* Returns false if no process has the hold open any more. proc_pid_fdinfo(5) has a line for each file in the set. */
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
	found = !first || strstr(first + 1, "tfd:"); /* the other one is `wake` */
	free(text);
	return found;
}

/* Moves watchdog::last_ms after the daemon has revoked the hold before its deadline. A break by force leaves the job all its
 * time. A TTL that the job has shortened leaves it none, nor does any other end of a lease, such as a restore of etcd. */
static void revocation_weigh(struct watchdog *watchdog)
{
	const bool lease = watchdog->tenure != NULL;
	int64_t until_ms = 0;
	cJSON *event;

	if (boot_ms() >= watchdog->deadline_ms ||
		(watchdog->cluster && !lease &&
			(session_read(watchdog, &until_ms) || until_ms <= boot_ms())))
		return;
	event = history_last(&watchdog->mount, lease ? "force-break" : "stale-break", NULL, "token",
		(int64_t)watchdog->hold.token);
	if (!event && lease && watchdog->tenure->variable) /* its owner's unlock is like a break */
		event = history_last(
			&watchdog->mount, "release", NULL, "token", (int64_t)watchdog->hold.token);
	watchdog->last_ms = (lease ? event != NULL : event == NULL) ? NEVER : 0;
	cJSON_Delete(event);
	eventfd_write(watchdog->news, 1);
}

/* Publishes the result of a check. */
static void judge(struct watchdog *watchdog, int err)
{
	if (!is_open(watchdog))
		watchdog->fate = FATE_RELEASED;
	else if (err == ESTALE)
		watchdog->fate = watchdog->tenure ? watchdog->tenure->fate : FATE_REVOKED;
	else if (is_dead(err) && watchdog->cluster)
		watchdog->fate = FATE_DAEMON;
	else if (err && !watchdog->cluster && !watchdog->trouble)
		watchdog->trouble = err;
	else
		return;
	eventfd_write(watchdog->news, 1);
	if (watchdog->fate == FATE_REVOKED)
		revocation_weigh(watchdog);
}

/* Returns the time until the next check, after one that returned `err`. -1: none is needed. */
static int rest_ms(const struct watchdog *watchdog, int err)
{
	const int64_t now_ms = boot_ms();
	const int64_t renewal_ms =
		is_suspended(watchdog) ? now_ms + IDLE_MS : watchdog->ttl.check_ms;
	const int64_t due_ms = least(renewal_ms, watchdog->session.check_ms);
	int64_t rest = due_ms == NEVER ? NEVER : due_ms - now_ms;

	if (watchdog->tenure)
		rest = llabs(watchdog->ttl.lost_ms - now_ms) / 3;
	if (watchdog->closed)
		rest = least(rest, IDLE_MS);
	if (err)
		rest = watchdog->orphan && !watchdog->hold.ttl_ms ? ORPHAN_MS : RETRY_MS;
	else if (watchdog->orphan || (watchdog->tenure && watchdog->tenure->variable))
		rest = least(rest, ORPHAN_MS);
	return rest == NEVER ? -1 : rest > 0 ? (int)least(rest, INT_MAX) : 1;
}

/* Adds the hold to the epoll set, which asks the daemon. Returns 0 or an errno. */
static int listen_begin(struct watchdog *watchdog)
{
	struct epoll_event event = {.events = EPOLLET, .data.fd = watchdog->hold.fd};

	if (!watchdog->listens && epoll_ctl(watchdog->epoll, EPOLL_CTL_ADD, event.data.fd, &event))
		return errno;
	watchdog->listens = true;
	return 0;
}

static void descriptor_close(struct watchdog *watchdog)
{
	hold_drop(&watchdog->hold);
	if (!is_open(watchdog))
		watchdog->fate = FATE_RELEASED;
	watchdog->closed = true;
	eventfd_write(watchdog->news, 1);
}

/* Reports the outcome by the token. Returns false if a later attempt may succeed. */
static bool outcome_deliver(struct watchdog *watchdog, uint32_t outcome)
{
	const int err =
		hold_report_token(&watchdog->hold, &watchdog->mount, watchdog->name, outcome);

	return err == 0 || err == ESTALE || err == EINVAL || err == EPERM;
}

/* An orphan's outcome is repeated with each check, since the daemon keeps it only in memory. */
void watchdog_deliver(struct watchdog *watchdog)
{
	const uint32_t outcome = watchdog->outcome;
	const struct hold way = {
		.fd = has_descriptor(watchdog) ? watchdog->hold.fd : watchdog->copy};
	const int err = outcome != watchdog->told && way.fd >= 0 ? hold_report(&way, outcome) : 0;

	if (!watchdog->cluster && (is_dead(err) || err == ESHUTDOWN))
		watchdog->orphan = true;
	if (watchdog->orphan && outcome != OUTCOME_NONE)
		watchdog->undelivered = !outcome_deliver(watchdog, outcome);
	if (outcome != watchdog->told) {
		watchdog->told = outcome;
		eventfd_write(watchdog->news, 1);
	}
}

/* Makes one check, after epoll has reported `events` for the hold. The daemon reports a loss with EPOLLHUP. EPOLLERR alone
 * comes from the kernel, when the mount is dead or the pipe has no reader. Returns as look(). */
static int step(struct watchdog *watchdog, uint32_t events, bool in_doubt)
{
	const bool letting_go =
		watchdog->letting_go; /* read first, since it is set after the outcome */
	int err;

	watchdog->busy_ms = boot_ms();
	watchdog_deliver(watchdog);
	err = listen_begin(watchdog);
	watchdog->hung_up |= (events & (watchdog->tenure ? EPOLLERR : EPOLLHUP)) != 0;
	if (err == 0 && letting_go && !watchdog->closed)
		descriptor_close(watchdog);
	if (err == 0 && watchdog->fate == FATE_HELD)
		err = check(watchdog, in_doubt || events);
	if (!watchdog->cluster && (is_dead(err) || (watchdog->closed && events)))
		watchdog->orphan = true;
	judge(watchdog, err);
	watchdog->busy_ms = 0;
	return err;
}

static void *watchdog_run(void *data)
{
	struct watchdog *watchdog = data;
	struct epoll_event event;

	for (int err = step(watchdog, 0, false); watchdog->fate == FATE_HELD;) {
		if (epoll_wait(watchdog->epoll, &event, 1, rest_ms(watchdog, err)) < 1)
			event.events = 0;
		err = step(watchdog, event.events & (EPOLLERR | EPOLLHUP), err != 0);
	}
	return NULL;
}

/* Sets watchdog::cluster, and with it the first deadline if the daemon tells that. Returns 0 or an errno. */
static int kind_find(struct watchdog *watchdog)
{
	watchdog->cluster = hold_term(&watchdog->hold, &watchdog->mount, watchdog->name,
				    &watchdog->session.lost_ms) == 0;
	const int err =
		watchdog->cluster ? 0 : cluster_detect(&watchdog->mount, &watchdog->cluster);

	if (err == ENOLCK)
		say("%s: cannot read the status, so a cluster's deadline is not watched; raise "
		    "max_views=",
			watchdog->name);
	return err == ENOLCK ? 0 : err;
}

/* Keeps to this mount, also after a lazy unmount: a cluster's hold ends with it. Returns 0 or an errno. */
static int mount_pin(struct mount *mount)
{
	const int root = open(mount->root, O_PATH | O_CLOEXEC);

	if (root < 0)
		return errno;
	snprintf(mount->root, sizeof(mount->root), "/proc/self/fd/%d", root);
	return 0;
}

int watchdog_init(struct watchdog *watchdog, const struct mount *mount, const char *names,
	const struct hold *hold, struct tenure *tenure)
{
	struct epoll_event wake = {.events = EPOLLIN | EPOLLET};
	int err;

	*watchdog = (struct watchdog){.last_ms = NEVER,
		.deadline_ms = NEVER,
		.copy = -1,
		.mount = *mount,
		.hold = *hold,
		.tenure = tenure,
		.cluster = tenure != NULL,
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
	watchdog->awaited = !tenure && ioctl(hold->fd, AWAITS_IOCTL) == 0;
	if (!tenure && !watchdog->awaited &&
		((err = kind_find(watchdog)) ||
			(watchdog->cluster && (err = mount_pin(&watchdog->mount)))))
		return err;
	/* After a slow reply the deadline may have passed already, and the job must not begin on that. */
	for (int left = BEGIN_CHECKS; left > 0; left--)
		if ((err = check(watchdog, false)) || watchdog->deadline_ms > boot_ms())
			return err;
	return ETIMEDOUT;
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

struct verdict watchdog_verdict(const struct watchdog *watchdog)
{
	const int64_t busy_ms = watchdog->busy_ms;

	return (struct verdict){.fate = watchdog->fate,
		.overdue = watchdog->overdue,
		.deadline_ms = watchdog->deadline_ms,
		.last_ms = watchdog->last_ms,
		.ttl_ms = watchdog->ttl_ms,
		.trouble = watchdog->trouble,
		.closed = watchdog->closed,
		.stuck = busy_ms && boot_ms() - busy_ms > PAUSED_MS};
}

void watchdog_report(struct watchdog *watchdog, uint32_t outcome)
{
	if (watchdog->tenure) {
		watchdog->tenure->outcome = outcome;
		return;
	}
	watchdog->outcome = outcome;
	watchdog_wake(watchdog);
}

bool watchdog_is_reporting(const struct watchdog *watchdog)
{
	return watchdog->outcome != watchdog->told && watchdog->fate == FATE_HELD;
}

void watchdog_let_go(struct watchdog *watchdog)
{
	watchdog->letting_go = true;
	watchdog_wake(watchdog);
}

/* See watchdog.h. */
#include "watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "duration.h"
#include "json.h"
#include "mount.h"

#define RETRY_MS 20
#define PAUSED_MS                                                                                  \
	250 /* a process that is this late was paused; its thread gets as long to catch up */
#define STOP_MS 500

/* Reads until when this host's holds last. The time is taken first, so a slow reply only shortens the result. */
static int deadline_read(const struct watchdog *watchdog, int64_t *deadline_ms)
{
	const int64_t asked_ms = boot_ms();
	char path[64], *text;
	uint64_t left_ms = 0;

	snprintf(path, sizeof(path), "/proc/self/fd/%d/status.json", watchdog->root);
	text = json_slurp(path);
	if (!text)
		return errno;
	json_u64(text, "deadline_ms", &left_ms);
	free(text);
	*deadline_ms = asked_ms + (int64_t)left_ms;
	return 0;
}

static void deadline_set(struct watchdog *watchdog, int64_t ms)
{
	const struct itimerspec when = {.it_value = {ms / 1000, ms % 1000 * 1000000}};

	watchdog->deadline_ms = ms;
	timerfd_settime(watchdog->timer, TFD_TIMER_ABSTIME, &when, NULL);
}

/* The first look finds a loss quickly. The second proves that the deadline is not that of a later session. */
int watchdog_check(struct watchdog *watchdog)
{
	int64_t deadline_ms = 0;
	int err;

	pthread_mutex_lock(&watchdog->mutex);
	if (!(err = hold_look(&watchdog->hold)) && !(err = deadline_read(watchdog, &deadline_ms)) &&
		!(err = hold_look(&watchdog->hold))) {
		deadline_set(watchdog, deadline_ms);
		err = hold_confirm_if_due(&watchdog->hold);
	}
	if (err == ESTALE || err == ENOTCONN || err == ECONNABORTED) {
		watchdog->loss = err == ESTALE ? ESTALE : ENOTCONN;
		deadline_set(watchdog, boot_ms());
	}
	pthread_mutex_unlock(&watchdog->mutex);
	return err;
}

/* Returns the time until the next check: a third of the way to the deadline, or less if a renewal is due. */
static int rest_ms(struct watchdog *watchdog)
{
	const struct hold *hold = &watchdog->hold;
	int64_t rest = (watchdog->deadline_ms - boot_ms()) / 3, renewal;

	pthread_mutex_lock(&watchdog->mutex);
	renewal = hold->since_ms + hold->ttl_ms / 3 - monotonic_ms();
	if (hold->ttl_ms && renewal < rest)
		rest = renewal;
	pthread_mutex_unlock(&watchdog->mutex);
	return rest > 0 ? (int)rest : 1;
}

static void *watchdog_run(void *data)
{
	struct watchdog *watchdog = data;
	struct pollfd fds[] = {{watchdog->stop, POLLIN, 0}, {watchdog->hold.fd, 0, 0}};

	for (int err = 0; !watchdog->loss; err = watchdog_check(watchdog))
		if (poll(fds, err ? 1 : 2, err ? RETRY_MS : rest_ms(watchdog)) > 0 &&
			fds[0].revents)
			break;
	return NULL;
}

int watchdog_init(struct watchdog *watchdog, const struct mount *mount, const struct hold *hold)
{
	*watchdog = (struct watchdog){.hold = *hold, .mutex = PTHREAD_MUTEX_INITIALIZER};
	watchdog->timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC);
	watchdog->stop = eventfd(0, EFD_CLOEXEC);
	watchdog->root = open(mount->root, O_PATH | O_CLOEXEC);
	if (watchdog->timer < 0 || watchdog->stop < 0 || watchdog->root < 0)
		return errno;
	return watchdog_check(watchdog);
}

int watchdog_start(struct watchdog *watchdog)
{
	return pthread_create(&watchdog->thread, NULL, watchdog_run, watchdog);
}

int watchdog_verdict(const struct watchdog *watchdog)
{
	const int64_t now = boot_ms();
	const int64_t until = now - watchdog->deadline_ms > PAUSED_MS ? now + PAUSED_MS : now;

	while (!watchdog->loss && watchdog->deadline_ms <= boot_ms()) {
		if (boot_ms() >= until)
			return ETIMEDOUT;
		usleep(1000);
	}
	return watchdog->loss;
}

bool watchdog_stop(struct watchdog *watchdog)
{
	const int64_t ms = monotonic_ms() + STOP_MS;
	const struct timespec until = {ms / 1000, ms % 1000 * 1000000};

	eventfd_write(watchdog->stop, 1);
	return pthread_clockjoin_np(watchdog->thread, NULL, CLOCK_MONOTONIC, &until) == 0;
}

/* See early.h. */
#include "early.h"

#include <errno.h>
#include <pthread.h>
#include <sys/eventfd.h>
#include <unistd.h>

#define RETRY_MS 250

/* Asks the daemon once to log the early outcome. Returns false if that failed and a retry may succeed. */
static bool attempt(const struct early *early)
{
	const struct watchdog *watchdog = early->watchdog;
	const int err = hold_report_early(
		&early->duty->hold, &watchdog->mount, watchdog->name, early->outcome);

	return err == 0 || err == ESTALE || err == EPERM || err == EINVAL || err == EROFS;
}

static void *early_run(void *data)
{
	struct early *early = data;
	bool done = attempt(early);

	early->trying = false;
	eventfd_write(early->watchdog->news, 1);
	while (!done) {
		usleep(RETRY_MS * 1000);
		done = attempt(early);
	}
	return NULL;
}

void early_start(struct early *early, uint32_t outcome)
{
	pthread_t thread;

	early->outcome = outcome;
	early->trying = true;
	if (pthread_create(&thread, NULL, early_run, early) != 0)
		early->trying = false;
}

/* Watches a hold on a cluster. The other hosts free it when this host falls silent, and a daemon that hangs or has ended
 * cannot report that. So a thread makes all calls to the mount, and keeps a timer set to the host's deadline. */
#ifndef TOOLS_WATCHDOG_H
#define TOOLS_WATCHDOG_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

#include "hold.h"

struct watchdog {
	int timer;      /* readable when watchdog_verdict() is due */
	int root, stop; /* the mount, also after a lazy unmount; an eventfd that ends the thread */
	struct hold hold;      /* a copy; the descriptor is the caller's */
	pthread_mutex_t mutex; /* held during a check */
	pthread_t thread;
	_Atomic int64_t deadline_ms; /* CLOCK_BOOTTIME */
	_Atomic int loss;            /* the errno that proved the loss; 0: none */
};

/* Makes the first check. Returns 0 or an errno. Its descriptors stay open until the process ends. */
int watchdog_init(struct watchdog *watchdog, const struct mount *mount, const struct hold *hold);

/* Starts the thread, which also renews the hold. Returns 0 or an errno. */
int watchdog_start(struct watchdog *watchdog);

/* Checks the hold now, and blocks while the daemon hangs. Returns 0 or an errno. */
int watchdog_check(struct watchdog *watchdog);

/* Returns 0 if the hold still counts, ESTALE if the daemon reported its loss, ENOTCONN if the daemon has ended, or
 * ETIMEDOUT if the deadline has passed. It never calls the mount. */
int watchdog_verdict(const struct watchdog *watchdog);

/* Ends the thread. Returns false if that is stuck in a call to the mount. */
bool watchdog_stop(struct watchdog *watchdog);

#endif

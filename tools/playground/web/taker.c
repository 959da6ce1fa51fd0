#include "taker.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "thread.h"

enum { TAKERS_MAX = 64 };

struct taker {
	char path[PATH_MAX];
	int hold_ms;
};

static atomic_int takers;

static void *take(void *data)
{
	struct taker *taker = data;
	struct pollfd lost = {.events = POLLHUP};

	do /* pausing the node interrupts the wait */
		lost.fd = open(taker->path, O_RDONLY | O_CLOEXEC);
	while (lost.fd < 0 && errno == EINTR);
	if (lost.fd >= 0) {
		poll(&lost, 1, taker->hold_ms);
		close(lost.fd);
	} else {
		fprintf(stderr, "lokt-playground: cannot take %s: %s; try again\n", taker->path,
			strerror(errno));
	}
	free(taker);
	takers--;
	return NULL;
}

bool taker_start(const struct web_options *options, const char *name, int hold_ms)
{
	struct taker *taker = malloc(sizeof(*taker));

	if (!taker)
		return false;
	taker->hold_ms = hold_ms;
	snprintf(taker->path, sizeof(taker->path), "%s/locks/%s@owner=node-%d,frozen=wait",
		options->mount, name, options->node_id);
	if (++takers <= TAKERS_MAX && web_thread(take, taker))
		return true;
	takers--;
	free(taker);
	return false;
}

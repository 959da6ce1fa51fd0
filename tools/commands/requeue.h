/* Decides whether `lokt guard` or `lokt lock` repeats its request for a lock. It does so after a pause or a restart of the
 * daemon has ended the request, and to adopt the size of a declared pool. A command that finds no daemon at its start waits
 * for the daemon in the same way. */
#ifndef TOOLS_REQUEUE_H
#define TOOLS_REQUEUE_H

#include <stdbool.h>
#include <stdint.h>

#include "base/interrupter.h"
#include "client/history.h"

struct mount;
struct request;

struct requeue {
	const struct mount *mount;
	struct request *request;
	bool quiet;

	/* The rest is private. Times are milliseconds of CLOCK_MONOTONIC. */
	bool waits; /* the request has a place in a queue */
	/* Interrupts a repeated request at the original deadline, since that request is sent with the whole timeout
	 * again. */
	struct interrupter timer;
	int64_t began_ms, asked_ms; /* when the first request was sent, and the latest one */
	int64_t timeout_ms;         /* the first request's timeout, or the mount's default */
	int64_t outage_ms;          /* when the daemon's outage began; 0: no outage */
	struct bookmark bookmark;   /* the end of the log before the first request */
	char cluster[64];           /* the id of the mount's cluster; "" on a single host */
};

/* Finds the mount for a request, as mount_find() does, and refuses a re-export. If the mount is missing or dead but can be
 * expected, waits up to a minute for it, and shortens the request's timeout. Returns CODE_OK, or CODE_ERROR after a message. */
int requeue_find_mount(struct mount *mount, const char *flag, struct request *request, bool quiet);

/* If `mount` was preferred to a private mount of the caller, treats the names that are in use on the private mount as held;
 * see private.h. With `waits` it waits for their release, and shortens the request's timeout. Returns CODE_OK, or after a
 * message CODE_HELD or CODE_ERROR. `quiet` omits the message for CODE_HELD. */
int requeue_heed_private(const struct mount *mount, struct request *request, bool waits,
	bool under_lease, bool quiet);

/* Notes which log the mount serves. Call it before the first request. */
void requeue_begin(struct requeue *requeue);

/* Takes the errno of a request, or 0. Returns true if the request is to be made again; it may first wait up to a minute for
 * the daemon, and shorten the request's timeout. Otherwise `*err` is the result. Call it after each request. EINTR must
 * reach this function for a request that waits. */
bool requeue_wanted(struct requeue *requeue, int *err);

/* Adjusts a request that failed with EINVAL. Either the request adopts the declared number of slots, or it loses
 * request::ignore, if the daemon is too old to have freeze labels. Returns true if the request is to be made again. */
bool requeue_amend(const struct mount *mount, struct request *request);

#endif

/* Watches the lock while the mosaic is painted: its holder, freezes and last events, and the evidence for the verdict on
 * a scenario. */
#ifndef MOSAIC_WATCH_H
#define MOSAIC_WATCH_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/duration.h"
#include "client/mount/label.h"
#include "base/moment.h"
#include "mosaic/hosts.h"
#include "mosaic/tail.h"

struct mosaic;

#define WATCH_EVENTS 8
#define WATCH_QUEUE 64
#define WATCH_POLL_MS 250

/* An event of the log, or a run of events with the same kind and reason. */
struct happening {
	char kind[24], reason[24];
	char text[96];  /* both of them, or what else is to be said of it */
	char time[16];  /* of the last one */
	pid_t pid;      /* the same; 0: there is none */
	bool red;       /* see event_is_red() */
	uint64_t count; /* how many of these came */
};

/* A process that waits for the lock. */
struct watch_waiter {
	uint64_t pid, waited_ms;
};

struct evidence {
	uint64_t renewals;
	uint64_t denied; /* refusals because of the freeze */
	bool freezing;   /* the planned freeze has begun, so look for its event */
	pid_t victim;    /* the process whose end to look for; 0: none */
	bool lifted;     /* the freeze was lifted before its time was over */
	/* When the lock was frozen and thawed, when the victim's hold ended, and when damage of the log was found. The
	 * times are those of the log; "": not yet. */
	char frozen[MOMENT_STAMP], thawed[MOMENT_STAMP], recovered[MOMENT_STAMP],
		corrupt[MOMENT_STAMP];
};

struct watch {
	const struct mosaic *mosaic;
	const struct mount *mount; /* the coordinator uses it; in a cluster, one that serves */
	bool serving[HOSTS_MAX];
	char states[HOSTS_MAX][HOST_WORD]; /* see host_serves() */
	struct tail tail;
	struct happening last[WATCH_EVENTS]; /* the latest events in order, the newest last */
	int events;                          /* how many of `last` are in use */
	struct evidence evidence;

	/* The status when it was last read. */
	int64_t seen_ms; /* monotonic_ms(); 0: never */
	int64_t due_ms;  /* when to read it again */
	int error;       /* why it could not be read since; 0: it was */
	bool held, frozen, frozen_all;
	char owner[LABEL_ROOM]; /* of the holder */
	pid_t pid;
	int64_t left_ms; /* at seen_ms, until it expires; -1: never */
	char freezer[LABEL_ROOM];
	int64_t thaw_ms; /* at seen_ms, until the thaw */
	uint64_t waiting;
	struct watch_waiter queue[WATCH_QUEUE]; /* the first of the `waiting` processes, in order */
};

/* Begins to watch; without a lock (--mode nolock) there is nothing to see. */
void watch_open(struct watch *watch, const struct mosaic *mosaic);
void watch_close(struct watch *watch);

/* Takes in new events, and the status: four times a second, or less often where reading it takes
 * long. */
void watch_pull(struct watch *watch);

/* Does the same, but reads the status even if that is not due yet. */
void watch_refresh(struct watch *watch);

/* What is left now of `ms` that were left when the status was read; not below 0. */
int64_t watch_left_ms(const struct watch *watch, int64_t ms);

#endif

/* The status of a lock as C types, for status, top, why, jobs and refusals. explain/ has the words for them.
 *
 * A view is a value that owns nothing: its pointers lead into the JSON. A text is safe to print, and "" if there is none. */
#ifndef TOOLS_VIEW_H
#define TOOLS_VIEW_H

#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

/* A holder, a waiter, a lost lock, or the user in an event or a cooldown. */
struct party {
	const cJSON *json; /* NULL: there is none */
	const char *owner; /* the label */
	const char *host;  /* only in a cluster */
	const char *mode, *reason;
	const char *call; /* "flock" or "fcntl" for a lock on a file */
	int64_t uid;      /* -1: not known */
	int64_t pid;      /* of the process that has the hold now, or waits; 0: not known */
	int64_t token;    /* 0: none */
	int64_t position; /* of a waiter, from 1; 0 for any other */
	int64_t slots, take;
	int64_t age_ms, left_ms, waited_ms; /* -1: none */
	bool lease;     /* it is a lease that is granted, and so has no process */
	bool inherited; /* `pid` is not the process that acquired the hold */
	bool dead;      /* the process that acquired it has ended */
	bool shared, orphan;
};

struct freeze_view {
	const cJSON *json; /* NULL: there is none */
	const char *name;  /* a name, a path, a prefix or @all */
	const char *owner, *label, *reason;
	int64_t uid;
	int64_t left_ms; /* every view takes the time until the thaw from here; -1: none */
	bool wide;       /* it is on a prefix or @all */
	bool spares;     /* a team has set it, so it skips the names of other teams */
};

struct lock_view {
	const cJSON *json;                /* NULL: the name is not in use */
	const cJSON *cooldown, *declared; /* NULL: none */
	const char *name, *state;
	struct party holder;       /* the first */
	struct freeze_view freeze; /* the one that ends last */
	const cJSON *next;         /* the first of the waiters `ahead`; NULL: none */
	int holders, waiters;
	int ahead; /* the waiters that go before a newcomer; not those that wait out a cooldown */
	int lost;  /* locks that were lost with the host's session, and are not unlocked yet */
	int64_t used; /* slots */
	bool removed; /* the lock is on a file that was removed */
};

/* Reads an item of a status, or an event. `item` may be NULL. */
struct party party_of(const cJSON *item);

/* Reads a freeze, which may be NULL. */
struct freeze_view freeze_of(const cJSON *freeze);

/* Reads status/NAME.json or one of the "locks" of status.json. `status` may be NULL. */
struct lock_view lock_of(const cJSON *status);

/* Returns how many wait for a lock of status.json. A group counts at its first name only, so that a sum counts each job once. */
size_t waiters_once(const cJSON *lock);

#endif

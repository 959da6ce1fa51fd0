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
	/* The JSON of this holder, waiter or event; NULL: there is no such party. */
	const cJSON *json;
	const char *owner; /* the owner label */
	const char *host;  /* the host's name in a cluster; "" on a single host */
	const char *mode, *reason;
	const char *call; /* "flock" or "fcntl" for a lock on a file */
	int64_t uid;      /* the user's id; -1: not known */
	int64_t pid;      /* the process that has the hold now, or that waits; 0: not known */
	int64_t token;    /* the token of the grant; 0: none */
	int64_t position; /* a waiter's place in the queue, from 1; 0 if it is no waiter */
	int64_t slots, take;
	/* The age of the hold, the time until it expires, and the time spent waiting. Each is -1 if it does not apply. */
	int64_t age_ms, left_ms, waited_ms;
	bool lease;     /* the party is a granted lease, and so has no process */
	bool inherited; /* `pid` is not the process that acquired the hold */
	bool dead;      /* the process that acquired the hold has ended */
	bool shared, orphan;
};

struct freeze_view {
	const cJSON *json; /* the freeze's JSON; NULL: there is no freeze */
	const char *name;  /* what is frozen: a name, a path, a prefix or @all */
	const char *owner, *label, *reason;
	int64_t uid;
	/* The time until the freeze ends; -1: none. All output takes that time from this member. */
	int64_t left_ms;
	bool wide;   /* the freeze is on a prefix or @all */
	bool spares; /* a team has set the freeze, so it skips the names of other teams */
};

struct lock_view {
	const cJSON *json; /* the lock's status; NULL: the name is not in use */
	/* The lock's cooldown, and the declaration that governs the lock. Each is NULL if there is none. */
	const cJSON *cooldown, *declared;
	const char *name, *state;
	struct party holder;       /* the lock's first holder */
	struct freeze_view freeze; /* of the freezes on the lock, the one that ends last */
	const cJSON *next;         /* the first waiter that `ahead` counts; NULL: none */
	int holders, waiters;
	/* The number of waiters that go before a new request. Waiters that wait out a cooldown do not count. */
	int ahead;
	/* The number of locks that were lost with the host's session, and that their holders have not unlocked yet. */
	int lost;
	int64_t used; /* the number of slots in use */
	bool removed; /* the lock is on a file that was removed */
};

/* Converts the JSON of a holder, a waiter, another item of a status, or an event. `item` may be NULL. */
struct party party_of(const cJSON *item);

/* Converts the JSON of a freeze. `freeze` may be NULL. */
struct freeze_view freeze_of(const cJSON *freeze);

/* Reads status/NAME.json or one of the "locks" of status.json. `status` may be NULL. */
struct lock_view lock_of(const cJSON *status);

/* Returns the number of waiters at one lock of status.json. A waiter for a group of locks (a+b) counts only at the group's
 * first name, so that a sum over all locks counts each job once. */
size_t waiters_once(const cJSON *lock);

#endif

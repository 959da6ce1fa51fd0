/* Converts the JSON status of a lock into C structs, for the commands that show locks and for error messages. The files in
 * explain/ turn these structs into text.
 *
 * The structs own no memory, since their pointers lead into the JSON. Each string is safe to print, and is "" if it is
 * missing. */
#ifndef TOOLS_VIEW_H
#define TOOLS_VIEW_H

#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

/* A holder or waiter of a lock, converted from JSON. The struct also describes the former holder of a lost lock, and the
 * user that an event or a cooldown names. */
struct party {
	/* The JSON of this holder, waiter or event; NULL: there is no such party. */
	const cJSON *json;
	const char *owner; /* the owner label of the holder or waiter */
	const char *host;  /* the host's name in a cluster; "" on a single host */
	const char *mode, *reason;
	/* The system call that locked a file, "flock" or "fcntl"; "" for other locks. */
	const char *call;
	int64_t uid;      /* the user's id; -1: not known */
	int64_t pid;      /* the process that has the hold now, or that waits; 0: not known */
	int64_t token;    /* the token of the grant; 0: none */
	int64_t position; /* a waiter's place in the queue, from 1; 0 if it is no waiter */
	int64_t slots, take;
	/* The age of the hold, the time until it expires, and the time spent waiting. Each is -1 if it does not apply. */
	int64_t age_ms, left_ms, waited_ms;
	bool lease;     /* true for a granted lease, which belongs to no process */
	bool inherited; /* true if `pid` has inherited the hold from the process that took it */
	bool dead;      /* true if the process that took the lock has ended */
	/* True for a run of `guard --grace` whose host has rebooted. It still has the lock, but will never report an
	 * outcome. */
	bool run_lost;
	bool shared, orphan;
};

struct freeze_view {
	const cJSON *json; /* the freeze's JSON; NULL: there is no freeze */
	const char *name;  /* what is frozen: a name, a path, a prefix or @all */
	const char *owner, *label, *reason;
	int64_t uid;
	/* The time until the freeze ends, or -1 if there is no freeze. All commands print the remaining time from this
	 * member. */
	int64_t left_ms;
	bool wide; /* true if the freeze is on a prefix or on all names (@all) */
	/* True if a team has set the freeze, which then skips the names that are declared for other teams. */
	bool spares;
};

struct lock_view {
	const cJSON *json; /* the lock's status; NULL: the name is not in use */
	/* The lock's cooldown, and the declaration that governs the lock. Each is NULL if there is none. */
	const cJSON *cooldown, *declared;
	const char *name, *state;
	struct party holder;       /* the lock's first holder */
	struct freeze_view freeze; /* the freeze on this lock that ends last */
	/* The waiter that is next in line, skipping those that wait for a cooldown; NULL: none. */
	const cJSON *next;
	int holders, waiters;
	/* The number of waiters that a new request would queue behind. Waiters that wait for a cooldown to end do not count. */
	int ahead;
	/* The number of holders that lost this lock when this host's session ended, and that have not unlocked it yet. */
	int lost;
	int64_t used; /* the number of the pool's slots that are in use */
	bool removed; /* true if the locked file has been deleted */
};

/* Converts the JSON of a holder, a waiter, an event or a similar item into a struct party. `item` may be NULL. */
struct party party_of(const cJSON *item);

/* Converts the JSON of a freeze into a struct freeze_view. `freeze` may be NULL. */
struct freeze_view freeze_of(const cJSON *freeze);

/* Converts the JSON status of one lock into a struct lock_view. `status` is status/NAME.json, one of the "locks" of
 * status.json, or NULL. */
struct lock_view lock_of(const cJSON *status);

/* Returns the number of waiters for one lock of status.json. A waiter for a group of locks (a+b) counts only for the group's
 * first lock, so that a sum over all locks counts each waiter once. */
size_t waiters_once(const cJSON *lock);

#endif

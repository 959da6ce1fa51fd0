/* Finds what is in the way of a refused request, so that the refusal can be explained to its sender. */
#ifndef CORE_OBSTACLE_H
#define CORE_OBSTACLE_H

#include "core/state/event.h"

struct engine;

enum obstacle_kind {
	OBSTACLE_NONE,
	OBSTACLE_HOLD,   /* another holder has the lock, by an open file or a lease */
	OBSTACLE_WAITER, /* an earlier waiter is in the queue */
	OBSTACLE_FREEZE,
	OBSTACLE_COOLDOWN,
	OBSTACLE_SLOTS, /* the name is in use with another number of slots */
	/* A declaration: `name` is its name or prefix, and `count` its number of slots or 0. */
	OBSTACLE_DECLARED,
	OBSTACLE_LIMIT,
};

struct obstacle {
	enum obstacle_kind kind;
	enum limit limit; /* for OBSTACLE_LIMIT: the limit that was reached */
	bool of_all;      /* for OBSTACLE_LIMIT: the limit is that of all users together */
	bool lease;       /* for OBSTACLE_HOLD: the hold is a lease */
	/* For OBSTACLE_SLOTS, the lock's number of slots. For OBSTACLE_LIMIT, the limit's value, or 0 if that is not
	 * known. */
	uint32_t count;
	/* The total and the free slots of a pool that has too few for a request's `take`; otherwise 0. */
	uint32_t slots, free;
	/* For OBSTACLE_COOLDOWN: how its last run ended, encoded as in outcome.h. */
	uint32_t outcome;
	int32_t pid; /* the process that holds, waits for or has frozen the lock; 0 if not known */
	uint32_t host;         /* the host of `pid`, as process_id::host; not set for a freeze */
	uint64_t token;        /* for OBSTACLE_HOLD and OBSTACLE_COOLDOWN: the token of the grant */
	int64_t until_wall_ms; /* when a freeze or a cooldown ends, in ms since 1970 */
	int64_t since_wall_ms; /* when a cooldown's last run began, in ms since 1970 */
	/* The name that has the obstacle; FREEZE_ALL if every name is frozen. */
	char name[NAME_MAX_LEN + 1];
	char owner[OWNER_MAX + 1];
	char label[OWNER_MAX + 1]; /* for OBSTACLE_FREEZE: the freeze label, or "" */
	/* The reason that a user gave for the freeze or the hold; "" for none. */
	char reason[DETAIL_MAX + 1];
};

/* Finds a cooldown on one of `names`, which are joined by '+'. Returns false, with `found` unchanged, if there is
 * none. */
bool obstacle_cooldown(const struct engine *engine, const char *names, struct obstacle *found);

/* Finds a name of `spec` that is declared or in use with another number of slots. Returns false, with `found` unchanged,
 * if there is none. */
bool obstacle_slots(const struct engine *engine, const struct spec *spec, struct obstacle *found);

/* Finds the freeze on one of `names` that ends last. Skips freezes with the freeze label `ignore`, unless that is "".
 * Returns false, with `found` unchanged, if there is none. */
bool obstacle_freeze(
	const struct engine *engine, const char *names, const char *ignore, struct obstacle *found);

/* Finds the declaration that governs a name. Returns false, with `found` unchanged, if there is none. obstacle_slots()
 * also reports a declaration, if that has another number of slots than the request. */
bool obstacle_declared(const struct engine *engine, const char *name, struct obstacle *found);

/* Finds the first of `names` that is in use, and describes its first holder, or else its first waiter. Returns false,
 * with `found` unchanged, if no name is in use. */
bool obstacle_user(const struct engine *engine, const char *names, struct obstacle *found);

/* Finds a pool among a spec's names that has fewer free slots than the spec's `take`, and describes the pool's first
 * holder. Returns false if there is no such pool, or if the spec takes only one slot. */
bool obstacle_shortage(
	const struct engine *engine, const struct spec *spec, struct obstacle *found);

/* Finds which limit refused a request by `uid`. The request needed `names` more of LIMIT_NAMES, `leases` more of
 * LIMIT_LEASES, and one more of any other limit. `limits` lists the candidates, and ends with LIMITS. If none of them is
 * reached, reports the last candidate. */
void obstacle_limit(const struct engine *engine, uint32_t uid, const enum limit *limits,
	uint32_t names, uint32_t leases, struct obstacle *found);

/* The last deadlock that was found, as "pid 12 waits for a, pid 17 waits for b"; "" if there was none. */
const char *engine_circle(const struct engine *engine);

#endif

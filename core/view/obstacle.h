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
	/* A declaration refuses the request. obstacle::name is the declared name or prefix, and obstacle::count is the
	 * declared number of slots, or 0. */
	OBSTACLE_DECLARED,
	OBSTACLE_LIMIT,
	OBSTACLE_TAKE, /* the request has `take` without `slots`, and no name has named slots */
	/* A freeze or a lease of obstacle::name would keep no job out, as with `all` for `@all`, or `gpu.0` for a numbered slot. For
	 * the latter, obstacle::count is the number of the pool's slots. */
	OBSTACLE_MISNOMER,
	/* The others are about pools with named slots. obstacle::name is the pool, unless said otherwise. */
	OBSTACLE_POOL,    /* the request has an option that such a pool refuses */
	OBSTACLE_NO_SLOT, /* obstacle::name is a slot that is not declared */
	OBSTACLE_SERVICE, /* only obstacle::slots are in service, of the obstacle::count that are needed */
	OBSTACLE_LABEL, /* the user has a lease on one of the slots under the requested label */
};

struct obstacle {
	enum obstacle_kind kind;
	enum limit limit; /* for OBSTACLE_LIMIT: the limit that was reached */
	/* For OBSTACLE_LIMIT: true for the limit on all users together, false for the limit per user. */
	bool of_all;
	bool lease; /* for OBSTACLE_HOLD: true if the hold is a lease */
	/* For OBSTACLE_SLOTS, the lock's number of slots. For OBSTACLE_LIMIT, the limit's value, or 0 if that is not
	 * known. */
	uint32_t count;
	/* The total and the free slots of a pool, if the request asked for more slots than are free, with `take=` or of a
	 * pool with named slots. Otherwise 0. */
	uint32_t slots, free;
	/* For OBSTACLE_COOLDOWN: the exit code or signal of the cooldown's last run, encoded as in outcome.h. */
	uint32_t outcome;
	int32_t pid; /* the process that holds, waits for or has frozen the lock; 0 if not known */
	/* In a cluster, the number of the host on which `pid` runs; not set for a freeze. */
	uint32_t host;
	uint64_t token;        /* for OBSTACLE_HOLD and OBSTACLE_COOLDOWN: the token of the grant */
	int64_t until_wall_ms; /* when a freeze, cooldown or lease ends, in ms since 1970 */
	int64_t since_wall_ms; /* when a cooldown's last run began, in ms since 1970 */
	/* The name that is in the way. For a freeze or a declaration it may be `PREFIX*`, and for a freeze
	 * FREEZE_ALL. */
	char name[NAME_MAX_LEN + 1];
	char owner[OWNER_MAX + 1];
	/* The label of a freeze, or "". The host may also put that of the user's own lease here. */
	char label[OWNER_MAX + 1];
	/* The reason that a user gave for the freeze or the hold; "" for none. */
	char reason[DETAIL_MAX + 1];
	/* For OBSTACLE_SERVICE: the slots that are out, as in "usb0 is frozen (smoke), ...", or "". */
	char out[2 * SPEC_MAX];
};

/* Finds a cooldown on one of `names`, which are joined by '+'. Returns false, with `found` unchanged, if there is
 * none. */
bool obstacle_cooldown(const struct engine *engine, const char *names, struct obstacle *found);

/* Finds a requested lock that is declared, or in use, with a different number of slots than `spec` asks for, or a
 * pool with named slots that refuses its options. Returns false, with `found` unchanged, if there is none. */
bool obstacle_slots(const struct engine *engine, const struct spec *spec, struct obstacle *found);

/* Finds one of `names` on which a new freeze, or else a new lease, would not keep out the jobs that the user has in mind:
 * `all` for FREEZE_ALL, or POOL.X for a slot that has no such name. Returns false, with `found` unchanged, if there is none. */
bool obstacle_misnomer(
	const struct engine *engine, const char *names, bool freeze, struct obstacle *found);

/* Finds, among the freezes on any of `names`, the one that ends last. Skips freezes whose label is `ignore`, unless
 * `ignore` is "". Returns false, with `found` unchanged, if there is none. */
bool obstacle_freeze(
	const struct engine *engine, const char *names, const char *ignore, struct obstacle *found);

/* Describes in `found` the declaration that applies to `name`. Returns false, with `found` unchanged, if there is none.
 * For a declaration that conflicts with a request's number of slots, see obstacle_slots(). */
bool obstacle_declared(const struct engine *engine, const char *name, struct obstacle *found);

/* Finds the first of `names` that is in use, and describes its first holder, or else its first waiter. Returns false,
 * with `found` unchanged, if no name is in use. */
bool obstacle_user(const struct engine *engine, const char *names, struct obstacle *found);

/* Finds a requested pool that has fewer free slots than `spec` asks for with `take=`, and describes the pool's first
 * holder. Returns false if there is no such pool, or if `spec` asks for only one slot. */
bool obstacle_shortage(
	const struct engine *engine, const struct spec *spec, struct obstacle *found);

/* Finds a pool with named slots that lacks a slot which `spec` names, or has too few in service for it. Returns false, with
 * `found` unchanged, if there is none. `spec` must have passed named_complete(). */
bool obstacle_service(const struct engine *engine, const struct spec *spec, struct obstacle *found);

/* Finds who keeps such a spec waiting: the holders of too many slots of a pool, the user of one of its other names, or an
 * earlier waiter of a pool. Returns false, with `found` unchanged, if there is nobody. */
bool obstacle_named(const struct engine *engine, const struct spec *spec, struct obstacle *found);

/* Finds a pool of such a spec from which a lease gets no further slot, because `uid` has one under `label`. Returns false,
 * with `found` unchanged, if there is none. */
bool obstacle_label(const struct engine *engine, const struct spec *spec, uint32_t uid,
	const char *label, struct obstacle *found);

/* Finds which limit refused a request by `uid`. `limits` lists the limits to check, and ends with LIMITS. `names` and
 * `leases` are how many names and leases the request would add; for any other limit it would add one. If no limit is
 * exceeded, reports the last one in the list. */
void obstacle_limit(const struct engine *engine, uint32_t uid, const enum limit *limits,
	uint32_t names, uint32_t leases, struct obstacle *found);

/* Returns the last deadlock that was found, as in "pid 12 waits for a, pid 17 waits for b". Returns "" if there was
 * none. */
const char *engine_circle(const struct engine *engine);

#endif

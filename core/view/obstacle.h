/* What stands in the way of a request, for telling whoever was refused. */
#ifndef CORE_OBSTACLE_H
#define CORE_OBSTACLE_H

#include "core/state/event.h"

struct engine;

enum obstacle_kind {
	OBSTACLE_NONE,
	OBSTACLE_HOLD,   /* of somebody else, or the lease of one */
	OBSTACLE_WAITER, /* it came earlier */
	OBSTACLE_FREEZE,
	OBSTACLE_COOLDOWN,
	OBSTACLE_SLOTS,    /* the name is in use with another number of slots */
	OBSTACLE_DECLARED, /* `name` is that of a declaration, and `count` its size or 0 */
	OBSTACLE_LIMIT,
};

struct obstacle {
	enum obstacle_kind kind;
	enum limit limit; /* OBSTACLE_LIMIT: which … */
	bool of_all;      /* … and whether it is that of all users together */
	bool lease;       /* OBSTACLE_HOLD: it is a lease */
	/* OBSTACLE_SLOTS: how many; OBSTACLE_LIMIT: what it is set to, 0: not known. */
	uint32_t count;
	uint32_t slots, free;        /* of a pool that has too few for a `take`; else 0 */
	uint32_t outcome;            /* OBSTACLE_COOLDOWN: as in outcome.h */
	int32_t pid;                 /* who holds, waits or froze it; 0: not known */
	uint32_t host;               /* of `pid`, as process_id::host */
	uint64_t token;              /* OBSTACLE_HOLD, OBSTACLE_COOLDOWN */
	int64_t until_wall_ms;       /* when a freeze or a cooldown ends, since 1970 */
	int64_t since_wall_ms;       /* when a cooldown began */
	char name[NAME_MAX_LEN + 1]; /* which of the names; FREEZE_ALL: every name is frozen */
	char owner[OWNER_MAX + 1];
	char label[OWNER_MAX + 1];   /* OBSTACLE_FREEZE */
	char reason[DETAIL_MAX + 1]; /* of a freeze or a hold, as its owner wrote it; "" for none */
};

/* Each of these finds one kind of obstacle to a request for `names`, which are joined by '+'. They return false, with
 * `found` as it was, if there is none. */
bool obstacle_cooldown(const struct engine *engine, const char *names, struct obstacle *found);
bool obstacle_slots(const struct engine *engine, const struct spec *spec, struct obstacle *found);

/* The freeze that ends last, among those without the label `ignore`. That may be "". */
bool obstacle_freeze(
	const struct engine *engine, const char *names, const char *ignore, struct obstacle *found);

/* The declaration that governs a name. obstacle_slots() finds one too, if that has another size. */
bool obstacle_declared(const struct engine *engine, const char *name, struct obstacle *found);

/* The first holder, or the first waiter of a name that nobody holds. */
bool obstacle_user(const struct engine *engine, const char *names, struct obstacle *found);

/* The first holder of a pool that has fewer free slots than a spec takes. Returns false if there is none, or it takes one. */
bool obstacle_shortage(
	const struct engine *engine, const struct spec *spec, struct obstacle *found);

/* The limit that denied this user so many more `names` or `leases`, or one more of something else. `limits` are those that
 * it can have been, ended by LIMITS; the last of them was it if no other is reached. */
void obstacle_limit(const struct engine *engine, uint32_t uid, const enum limit *limits,
	uint32_t names, uint32_t leases, struct obstacle *found);

/* The last deadlock that was found, as "pid 12 waits for a, pid 17 waits for b"; "" if there was none. */
const char *engine_circle(const struct engine *engine);

#endif

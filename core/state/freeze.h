/* The table of freezes, and which of them apply to a name. rules/freeze.h says who may set them.
 *
 * A freeze is on a name, a path, `PREFIX*` or FREEZE_ALL. With a label it is a freeze of its own, so one name can have several.
 * Its key is the name of its file in freezes/, see struct freeze_key. */
#ifndef CORE_STATE_FREEZE_H
#define CORE_STATE_FREEZE_H

#include "lock.h"

struct actor;

struct freeze {
	struct timer timer;      /* engine::thaws */
	struct freeze *next;     /* in lock::freeze or engine::wide, sorted by name and label */
	struct tree_node by_key; /* engine::wide_by_key, if it has no lock */
	struct lock *lock;       /* NULL: it is on a prefix, or on everything */
	struct freeze_key key;
	bool spares;  /* it leaves out the names of other teams, see governors_agree() */
	uint32_t uid; /* of who set it last */
	int32_t pid;
	uint32_t host; /* the host of `pid`, as process_id::host */
	uint64_t ttl_ms;
	int64_t since_wall_ms, until_wall_ms;
	int64_t began_ms; /* since_wall_ms, but from version 6 on a renewal does not move it */
	char owner[OWNER_MAX + 1];
	char reason[DETAIL_MAX + 1]; /* as its owner wrote it; "" for none */
};

/* The order of engine::wide_by_key. `key` is a struct freeze_key. */
int freeze_compare(const void *key, const struct tree_node *node);

/* Returns the freeze with exactly this key, or NULL. */
struct freeze *freeze_find(const struct engine *engine, const struct freeze_key *key);

/* Does the same for the name of a file in freezes/. */
struct freeze *freeze_named(const struct engine *engine, const char *file);

/* Returns the freeze with this key, which is created without a deadline if there is none. Returns NULL without memory. */
struct freeze *freeze_get(struct engine *engine, const struct freeze_key *key);

/* Removes and frees a freeze. */
void freeze_remove(struct engine *engine, struct freeze *freeze);

/* Has each queue looked at in which a freeze may change something. NULL stands for all freezes on prefixes. */
void freeze_touch(struct engine *engine, const struct freeze *freeze);

/* Returns true if a freeze applies to a name. Only its key and freeze::spares count, so it may have ended. */
bool freeze_covers(const struct engine *engine, const struct freeze *freeze, const char *name);

/* Steps through the freezes that apply to a name or a path. Begin with NULL. Returns NULL at the end. */
const struct freeze *freeze_next(
	const struct engine *engine, const char *name, const struct freeze *freeze);

/* Returns a freeze that applies to a name, or NULL. One without a label or a prefix comes first, and then the one that ends last. */
const struct freeze *freeze_shown(const struct engine *engine, const char *name);

/* Does the same for a lock. One on a file is frozen by any of its paths. */
const struct freeze *freeze_of(const struct engine *engine, const struct lock *lock);

/* Returns true if a user's `ignore` passes a freeze with that label. It needs the right to lift the freeze, or to freeze under
 * a declaration that covers all its names. */
bool freeze_may_pass(
	const struct engine *engine, const struct freeze *freeze, const struct actor *who);

/* Returns true if a freeze keeps a waiter from its grant. */
bool claim_frozen(const struct engine *engine, const struct claim *claim);

/* Returns true if a waiter's pass lets it through a freeze. It then goes before the waiters that are frozen. */
bool claim_passes(const struct engine *engine, const struct claim *claim);

#endif

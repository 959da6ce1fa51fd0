/* Looks up pools with named slots. The slots of a pool that is declared with `slots=named` are the declared locks POOL.SLOT.
 * rules/named_queue.h has their queue. */
#ifndef CORE_STATE_NAMED_H
#define CORE_STATE_NAMED_H

#include "declared.h"

struct claim;
struct freeze;
struct link;

/* Whether a pool may choose a slot, or why not. */
enum service {
	SERVICE_IN,
	/* A freeze that covers the whole pool does not count here, since it stops each request that does not pass it. */
	SERVICE_FROZEN,
	SERVICE_RESTRICTED, /* it does not admit everybody whom the pool admits */
	SERVICE_UNDECLARED,
};

/* One step of a walk through the declared slots of a pool. */
struct named_slot {
	const struct dentry *entry, *pool; /* the two files in declared/ */
	enum service service;
	char name[NAME_MAX_LEN + 1]; /* POOL.SLOT */
};

/* Returns true if a name is declared as such a pool. */
bool named_is_pool(const struct engine *engine, const char *name);

/* Returns true if a declaration POOL.SLOT with these terms is no slot, because it is a pool itself. */
bool terms_make_pool(const struct terms *terms);

/* Finds the pool of which a name is a slot, or would be if it were declared. Returns false if there is none. */
bool named_pool_of(const struct engine *engine, const char *name, char pool[NAME_MAX_LEN + 1]);

/* Advances to the next declared slot of a pool, in the order of declared/. Begin with a named_slot::entry of NULL. Returns
 * false at the end, or if the name is no such pool. */
bool named_next(const struct engine *engine, const char *pool, struct named_slot *slot);

/* Returns whether the slot `name` of a declared pool is in service. */
enum service named_service(const struct engine *engine, const char *pool, const char *name);

/* Returns the first freeze that takes the slot `name` out of its pool's service, or NULL. */
const struct freeze *named_freeze(const struct engine *engine, const char *pool, const char *name);

/* Returns how many slots in service a waiter wants of the pool at `link`: those that it names, and its need. */
uint32_t named_demand(const struct engine *engine, const struct link *link);

/* Returns true if a waiter names a slot that is not declared, or needs more slots than are in service. */
bool named_is_short(const struct engine *engine, const struct claim *claim);

#endif

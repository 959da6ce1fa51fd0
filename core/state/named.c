/* See named.h. */
#include "named.h"

#include <string.h>

#include "core/base/precondition.h"
#include "state.h"

/* Returns the file that declares a name as such a pool, or NULL. The names of the files were checked when they were made. */
static const struct dentry *pool_file(const struct engine *engine, const char *name)
{
	const struct dentry *entry = declaration_file(engine, name);

	return entry && strstr(entry->name, "slots=named") ? entry : NULL;
}

bool named_is_pool(const struct engine *engine, const char *name)
{
	return pool_file(engine, name) != NULL;
}

bool terms_make_pool(const struct terms *terms)
{
	return terms->named || terms->slots > 1;
}

bool named_pool_of(const struct engine *engine, const char *name, char pool[NAME_MAX_LEN + 1])
{
	struct declaration own;

	return name_pool(name, pool) && named_is_pool(engine, pool) &&
		!(declaration_named(engine, name, &own) && terms_make_pool(&own.terms));
}

/* The requester's host has checked only the rights to the pool, and the engine does not know who is in a Unix group. So this
 * compares the two files. Root may take every lock. */
static bool admits_all_of(const struct node *slot, const struct node *pool)
{
	const uint32_t everybody = GROUP_WRITES | OTHERS_WRITE, writers = pool->mode & everybody;

	if ((slot->mode & everybody) == everybody)
		return true;
	return (pool->uid == 0 || slot->uid == pool->uid) &&
		(!writers || (slot->gid == pool->gid && (slot->mode & writers) == writers));
}

const struct freeze *named_freeze(const struct engine *engine, const char *pool, const char *name)
{
	const struct freeze *freeze = NULL;

	while ((freeze = freeze_next(engine, name, freeze)) && freeze_covers(engine, freeze, pool))
		continue;
	return freeze;
}

static enum service service_of(
	const struct engine *engine, const char *pool, const struct named_slot *slot)
{
	if (named_freeze(engine, pool, slot->name))
		return SERVICE_FROZEN;
	return admits_all_of(slot->entry->node, slot->pool->node) ? SERVICE_IN : SERVICE_RESTRICTED;
}

/* Sets named_slot::name from the file's name. Returns false if the file declares no slot of the pool. */
static bool slot_read(struct named_slot *slot, const char *pool)
{
	const char *file = slot->entry->name;
	const size_t len = strcspn(file, "@");
	struct terms terms;

	if (file[len] && (terms_parse(file, strlen(file), &terms) != OK || terms_make_pool(&terms)))
		return false;
	*(char *)mempcpy(slot->name, file, len < NAME_MAX_LEN ? len : NAME_MAX_LEN) = '\0';
	return name_is_slot(slot->name, pool);
}

/* Sets named_slot::pool, and returns the first file that can declare a slot, or NULL. */
static const struct dentry *walk_begin(
	const struct engine *engine, const char *pool, struct named_slot *slot)
{
	char prefix[NAME_MAX_LEN + 2];

	if (!(slot->pool = pool_file(engine, pool)))
		return NULL;
	strcpy(stpcpy(prefix, pool), ".");
	return entry_next(&engine->declared, prefix);
}

static const struct dentry *entry_beside(const struct dentry *entry)
{
	const struct tree_node *node = tree_next(&entry->by_name);

	return node ? container_of(node, struct dentry, by_name) : NULL;
}

bool named_next(const struct engine *engine, const char *pool, struct named_slot *slot)
{
	const size_t len = strlen(pool);

	for (slot->entry = slot->entry ? entry_beside(slot->entry) : walk_begin(engine, pool, slot);
		slot->entry && strncmp(slot->entry->name, pool, len) == 0 &&
		slot->entry->name[len] == '.';
		slot->entry = entry_beside(slot->entry))
		if (slot_read(slot, pool)) {
			slot->service = service_of(engine, pool, slot);
			return true;
		}
	return false;
}

enum service named_service(const struct engine *engine, const char *pool, const char *name)
{
	struct named_slot slot = {
		.entry = declaration_file(engine, name), .pool = pool_file(engine, pool)};

	if (!slot.entry || !slot.pool)
		return SERVICE_UNDECLARED;
	strcpy(slot.name, name);
	return service_of(engine, pool, &slot);
}

/* Returns how many slots of a pool are in service. Each waiter asks that, so the lock keeps the number until a declaration or
 * a freeze changes. */
static uint32_t named_in_service(const struct engine *engine, struct lock *pool)
{
	const uint64_t changes = 1 + engine->redeclared + engine->refrozen; /* a new lock has 0 */

	if (pool->counted_at == changes)
		return pool->in_service;
	pool->counted_at = changes;
	pool->in_service = 0;
	for (struct named_slot slot = {}; named_next(engine, pool->name, &slot);)
		pool->in_service += slot.service == SERVICE_IN;
	return pool->in_service;
}

uint32_t named_demand(const struct engine *engine, const struct link *link)
{
	const struct claim *claim = link_claim(link);
	uint32_t demand = link->need;

	precondition(link->pool && claim->token == 0);
	for (const struct link *each = link; each < claim->link + claim->links; each++)
		demand += link_is_slot(each, link) &&
			named_service(engine, link->lock->name, each->lock->name) == SERVICE_IN;
	return demand;
}

/* Does what named_is_short() does, at one pool. */
static bool pool_is_short(const struct engine *engine, const struct link *pool)
{
	const struct claim *claim = link_claim(pool);

	precondition(pool->lock->named && pool->need <= claim->take);
	for (const struct link *link = pool; link < claim->link + claim->links; link++)
		if (link_is_slot(link, pool) && !declaration_file(engine, link->lock->name))
			return true;
	return pool->need && named_in_service(engine, pool->lock) < named_demand(engine, pool);
}

bool named_is_short(const struct engine *engine, const struct claim *claim)
{
	for (uint32_t i = 0; i < claim->links; i++)
		if (claim->link[i].pool && pool_is_short(engine, &claim->link[i]))
			return true;
	return false;
}

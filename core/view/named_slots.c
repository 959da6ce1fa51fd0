/* See named_slots.h. */
#include "named_slots.h"

#include <string.h>

#include "core/state/named.h"
#include "core/state/state.h"

void view_slot_names(const struct claim *claim, struct text *text)
{
	const struct link *end = claim->link + claim->links;

	if (!claim->pooled)
		return;
	text_put(text, ",\"slot_names\":{");
	for (const struct link *pool = claim->link; pool < end; pool++) {
		if (!pool->pool)
			continue;
		text_key(text, pool->lock->name);
		text_put(text, "[");
		for (const struct link *link = pool; link < end; link++) {
			if (!link_is_slot(link, pool))
				continue;
			text_element(text);
			text_string(text, link->lock->name + strlen(pool->lock->name) + 1);
		}
		text_put(text, "]");
	}
	text_put(text, "}");
}

static void service_write(enum service service, struct text *text)
{
	static const char *const words[] = {[SERVICE_FROZEN] = "frozen",
		[SERVICE_RESTRICTED] = "restricted",
		[SERVICE_UNDECLARED] = "undeclared"};

	if (service == SERVICE_IN)
		text_put(text, ",\"out\":null");
	else
		text_key_string(text, "out", words[service]);
}

/* Writes an element of "slot_states". */
static void slot_write(const struct view *view, const char *pool, const char *name,
	enum service service, struct text *text)
{
	const struct lock *lock = lock_find(view->engine, name);

	text_element(text);
	text_put(text, "{");
	text_key_string(text, "name", name + strlen(pool) + 1);
	if (lock && lock->holding)
		text_key_u64(text, "token", claim_at(lock->holders.next)->token);
	service_write(service, text);
	if (service == SERVICE_FROZEN) {
		text_key(text, "freeze");
		view_freeze_object(view, named_freeze(view->engine, pool, name), text);
	}
	text_put(text, "}");
}

/* A job keeps a slot that is retired, so the list ends with those. */
static void slots_write(const struct view *view, const char *pool, struct text *text)
{
	const struct engine *engine = view->engine;

	text_put(text, ",\"slot_states\":[");
	for (struct named_slot slot = {0}; named_next(engine, pool, &slot);)
		slot_write(view, pool, slot.name, slot.service, text);
	for (const struct lock *lock = NULL; (lock = lock_slot_after(engine, pool, lock));)
		if (lock->holding && claim_link(claim_at(lock->holders.next), pool) &&
			named_service(engine, pool, lock->name) == SERVICE_UNDECLARED)
			slot_write(view, pool, lock->name, SERVICE_UNDECLARED, text);
	text_put(text, "]");
}

void view_named(const struct view *view, const char *name, struct text *text)
{
	char pool[NAME_MAX_LEN + 1];

	if (named_is_pool(view->engine, name)) {
		slots_write(view, name, text);
	} else if (named_pool_of(view->engine, name, pool)) {
		text_key_string(text, "slot_of", pool);
		service_write(named_service(view->engine, pool, name), text);
	}
}

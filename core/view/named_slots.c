/* See named_slots.h. */
#include "named_slots.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/array.h"
#include "core/state/named.h"
#include "core/state/state.h"

/* Orders pointers to names for qsort(3), so that gpu.9 comes before gpu.10. */
static int name_compare(const void *a, const void *b)
{
	return strverscmp(*(const char *const *)a, *(const char *const *)b);
}

/* Finds the slots that a claim has or names at one of its pools, in order, and returns their number. */
static size_t names_find(const struct link *pool, const char *names[GROUP_MAX])
{
	const struct claim *claim = link_claim(pool);
	size_t count = 0;

	for (const struct link *link = pool; link < claim->link + claim->links; link++)
		if (link_is_slot(link, pool))
			names[count++] = link->lock->name + strlen(pool->lock->name) + 1;
	if (count > 1)
		qsort(names, count, sizeof(*names), name_compare);
	return count;
}

static void names_write(const struct link *pool, struct text *text)
{
	const char *names[GROUP_MAX];
	const size_t count = names_find(pool, names);

	text_key(text, pool->lock->name);
	text_put(text, "[");
	for (size_t i = 0; i < count; i++) {
		text_element(text);
		text_string(text, names[i]);
	}
	text_put(text, "]");
}

bool view_slots(const struct link *link, struct text *text)
{
	const struct claim *claim = link_claim(link);
	const char *names[GROUP_MAX];
	size_t count = claim->numbered ? claim->take : 0;

	if (link->pool)
		count = names_find(link, names);
	for (size_t i = 0; i < count; i++) {
		text_put(text, i ? "," : "");
		if (link->pool)
			text_put(text, names[i]);
		else
			text_u64(text, link_slots(link)[i]);
	}
	return count > 0;
}

/* Writes a word for each pool of a hold, or one word if it has no slots. */
static void pools_write(const struct claim *claim, struct text *text)
{
	const size_t before = text->len;

	for (const struct link *link = claim->link; link < claim->link + claim->links; link++)
		if (view_slots(link, text))
			text_put(text, " ");
	if (text->len == before)
		text_put(text, claim->mode == MODE_EXCLUSIVE && claim->slots == 1 ? "0 " : "- ");
}

void view_words(const struct view *view, uint64_t id, const struct spec *spec, struct text *text)
{
	const struct claim *claim = claim_find(view->engine, id);

	if (!claim || claim->state != CLAIM_HELD)
		return;
	/* Check the deadline too, because a host that is cut off from its cluster still has an expired lease as held. */
	if (claim->kind == HOLD_LEASE && claim->timer.deadline_ns <= claim_clock(claim, &view->now))
		return;
	if (spec->read_slot)
		pools_write(claim, text);
	if (spec->read_token)
		text_u64(text, claim->token);
	else if (!text->failed)
		text->len--; /* the blank */
	text_put(text, "\n");
}

void view_slot_names(const struct claim *claim, struct text *text)
{
	if (!claim->pooled)
		return;
	text_put(text, ",\"slot_names\":{");
	for (const struct link *link = claim->link; link < claim->link + claim->links; link++)
		if (link->pool)
			names_write(link, text);
	text_put(text, "}");
}

const char *service_word(enum service service)
{
	static const char *const words[] = {[SERVICE_FROZEN] = "frozen",
		[SERVICE_RESTRICTED] = "restricted",
		[SERVICE_UNDECLARED] = "undeclared"};

	return words[service];
}

static void service_write(enum service service, struct text *text)
{
	if (service == SERVICE_IN)
		text_put(text, ",\"out\":null");
	else
		text_key_string(text, "out", service_word(service));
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

static int slot_compare(const void *a, const void *b)
{
	return strverscmp(
		((const struct named_slot *)a)->name, ((const struct named_slot *)b)->name);
}

struct named_slot *view_slots_sorted(
	const struct engine *engine, const char *pool, size_t *count, struct text *text)
{
	ARRAY(struct named_slot) slots = {};

	for (struct named_slot slot = {}; named_next(engine, pool, &slot);)
		array_add(&slots, slot);
	text->failed |= slots.failed;
	if (slots.count)
		qsort(slots.at, slots.count, sizeof(*slots.at), slot_compare);
	*count = slots.count;
	return slots.at;
}

/* A job keeps a slot that is retired, so the list ends with those. */
static void slots_write(const struct view *view, const char *pool, struct text *text)
{
	const struct engine *engine = view->engine;
	size_t count;
	struct named_slot *slots = view_slots_sorted(engine, pool, &count, text);

	text_put(text, ",\"slot_states\":[");
	for (size_t i = 0; i < count; i++)
		slot_write(view, pool, slots[i].name, slots[i].service, text);
	free(slots);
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

/* See named.h. */
#include "named.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "base/duration.h"
#include "base/output.h"
#include "base/prose.h"
#include "base/str.h"
#include "client/freeze.h"
#include "client/mount/mount.h"
#include "client/mount/request.h"
#include "client/view/view.h"
#include "core/base/array.h"
#include "core/base/spec.h"
#include "frozen.h"
#include "party.h"

#define SHOWN 5 /* the slots in a refusal, before "and N more" */

bool named_is_pool(const struct lock_view *status)
{
	return status && status->is_pool;
}

const struct lock_view *named_pool(const struct lock_view *status)
{
	return named_is_pool(status) ? status : status->pool;
}

static const struct text_item *slot_names(const struct party *item, const char *pool)
{
	const struct pool_slots *own = party_pool(item, pool);

	return own ? own->slots : nullptr;
}

const char *named_slots_text(const struct party *item, const char *pool)
{
	const char *text = "";

	view_each_in(name, slot_names(item, pool))
		text = str_join(",", text, name->text);
	return text;
}

const char *named_hold_name(const struct party *holder, const char *name)
{
	const struct text_item *slot = slot_names(holder, name);

	return slot ? str("%s.%s", name, slot->text) : name;
}

int named_slots_used(const struct lock_view *pool, const struct party *holder)
{
	int used = 0;

	view_each(slot, pool, slots)
		used += slot->out == SLOT_IN_SERVICE && slot->token == holder->token;
	return used;
}

/* Returns the first waiter that asks for a slot by name, or NULL. */
static const struct party *slot_waiter(const struct lock_view *pool, const struct slot_view *slot)
{
	view_each(waiter, pool, waiters)
		view_each_in(name, slot_names(waiter, pool->name))
			if (strcmp(slot->name, name->text) == 0)
				return waiter;
	return NULL;
}

/* Returns how many slots a waiter holds back besides those that it names. One that waits for a thaw holds back none. */
static int waiter_need(const struct lock_view *pool, const struct party *waiter, int in_service)
{
	const int64_t take = waiter->take;

	if (take > in_service || waiter->frozen)
		return 0;
	return MAX(0, (int)take - view_count(slot_names(waiter, pool->name)));
}

static bool slot_is_free(const struct slot_view *slot)
{
	return slot->out == SLOT_IN_SERVICE && !slot->token;
}

struct slot_counts named_count(const struct lock_view *status)
{
	struct slot_counts slots = {0};

	view_each(slot, status, slots) {
		slots.all++;
		slots.held += slot->token > 0;
		slots.in_service += slot->out == SLOT_IN_SERVICE;
		slots.free += slot_is_free(slot);
		slots.left += slot_is_free(slot) && !slot_waiter(status, slot);
	}
	view_each(waiter, status, waiters)
		slots.left = MAX(0, slots.left - waiter_need(status, waiter, slots.in_service));
	return slots;
}

/* The status of a name that waiters need besides the pool. Each is read once, since it lists all those waiters again. */
struct partner {
	const char *name;
	struct lock_view *status; /* owned, or NULL */
	int in_service;           /* its slots, if it is a pool */
};

struct partners {
	ARRAY(struct partner) read;
	const struct mount *mount;
};

static struct partner partner_get(struct partners *partners, const char *name)
{
	array_each(partner, &partners->read)
		if (strcmp(partner->name, name) == 0)
			return *partner;
	struct lock_view *status = lock_status(partners->mount, name);
	const struct partner partner = {name, status, named_count(status).in_service};

	array_add(&partners->read, partner);
	memory_require(partners->read.failed ? nullptr : partners);
	return partner;
}

static bool waiter_is_frozen(
	struct partners *partners, const struct party *waiter, const char *pool)
{
	const char *ignore = *waiter->ignore ? waiter->ignore : nullptr;

	view_each(name, waiter, group) {
		if (strcmp(name->text, pool) == 0)
			continue;
		const struct partner partner = partner_get(partners, name->text);

		if (freezes_last(partner.status, ignore) ||
			(partner.status && partner.status->out == SLOT_UNDECLARED) ||
			(named_is_pool(partner.status) && partner.in_service < waiter->take))
			return true;
	}
	return false;
}

/* It stops at the first waiter that gets no free slot, so that a long queue costs few reads. */
static void waiters_note(const struct mount *mount, struct lock_view *pool)
{
	const struct slot_counts slots = named_count(pool);
	struct partners partners = {.mount = mount};
	int free_slots = slots.free;

	view_each(waiter, pool, waiters) {
		const int need = waiter_need(pool, waiter, slots.in_service);

		if (free_slots <= 0 || need == 0)
			continue;
		if (waiter_is_frozen(&partners, waiter, pool->name))
			waiter->frozen = true;
		else
			free_slots -= need;
	}
	array_each(partner, &partners.read)
		view_free(partner->status);
	array_finish(&partners.read);
}

static void freeze_inherit(struct lock_view *status, const struct freeze_view *freeze)
{
	struct freeze_view **end = &status->freezes;

	while (*end)
		end = &(*end)->next;
	*end = memory_require(document_alloc(status->document, sizeof(**end)));
	**end = *freeze;
	(*end)->next = nullptr;
	(*end)->of_pool = true;
	if (status->free)
		status->state = "frozen";
	status->free = false;
	lock_settle(status);
}

void named_note(const struct mount *mount, struct lock_view *status)
{
	const char *name = status ? status->slot_of : "";
	struct lock_view *pool = *name ? lock_status(mount, name) : status;

	if (named_is_pool(pool))
		waiters_note(mount, pool);
	if (!*name)
		return;
	if (!named_is_pool(pool)) { /* its declaration may have gone since the slot was read */
		view_free(pool);
		return;
	}
	view_each(freeze, pool, freezes)
		if (strcmp(freeze->name, name) == 0 || !freezes_have(status, freeze->name))
			freeze_inherit(status, freeze);
	status->pool = pool;
	document_adopt(status->document, pool);
}

const char *named_declare_command(const struct lock_view *pool, const char *slot)
{
	const struct declaration *declared = pool->declared;
	const char *rights = str("--user %" PRId64 "%s", declared->uid,
		str_if(declared->mode & S_IWGRP, " --group %" PRId64, declared->gid));

	return str("%s declare %s %s", advice_lokt(), slot,
		declared->mode & S_IWOTH ? "--everyone" : rights);
}

/* Returns the first waiter that keeps a free slot from a new request, or NULL. */
static const struct party *rival_find(const struct lock_view *pool, int in_service)
{
	view_each(waiter, pool, waiters)
		if (waiter_need(pool, waiter, in_service) > 0)
			return waiter;
	view_each(slot, pool, slots)
		if (slot_is_free(slot) && slot_waiter(pool, slot))
			return slot_waiter(pool, slot);
	return NULL;
}

static const char *rival_text(const struct lock_view *pool, int in_service)
{
	const struct party *rival = rival_find(pool, in_service);

	if (!rival)
		rival = &nobody;

	return str("%s (%s) waits first%s", who_text(&rival->by), process_text(rival),
		str_if(rival->take > 1, ", for %" PRId64 " slots", rival->take));
}

/* Returns "1 of 3 slots is". */
static const char *share_text(int count, int all)
{
	return str("%d of %d slot%s %s", count, all, str_plural(all), count == 1 ? "is" : "are");
}

/* Says whether a pool has `take` slots for a new request. */
static const char *pool_text(const struct lock_view *pool, int64_t take)
{
	const struct slot_counts slots = named_count(pool);
	const char *asked = str_if(take > 1, ", and you asked for %" PRId64, take);
	const char *free = share_text(slots.free, slots.all);

	if (slots.all == 0)
		return offer("a pool without slots; an admin can add one with:\t%s",
			named_declare_command(pool, str("%s.NAME", pool->name)));
	if (slots.in_service < take)
		return str("short of slots: %s in service%s",
			share_text(slots.in_service, slots.all), asked);
	if (slots.free < take)
		return str("busy: %s free%s", free, asked);
	if (slots.left < take)
		return str("busy: %s free, but %s", free, rival_text(pool, slots.in_service));
	if (pool->lost) /* it is in the way only if the pool would choose that slot */
		return str(
			"partly in use on this host, so a request may wait; for other hosts, %s free",
			free);
	return str("available: %s free", free);
}

static const char *slot_text(const struct lock_view *status)
{
	const struct lock_view *pool = named_pool(status);
	const struct slot_counts slots = named_count(pool);

	if (status->out == SLOT_UNDECLARED)
		return str("not a declared slot of the pool %s%s", status->slot_of,
			status->holders ? " any more, but its holder keeps it" : "");
	if (!pool || status->holders || status->front || status->out != SLOT_IN_SERVICE ||
		slots.left > 0)
		return "";
	return str("free, but kept for the queue of %s, where %s", pool->name,
		rival_text(pool, slots.in_service));
}

const char *named_state_text(const struct lock_view *status)
{
	return named_is_pool(status) ? pool_text(status, 1) : slot_text(status);
}

bool named_is_free(const struct lock_view *status)
{
	if (status->freeze || status->lost)
		return false;
	if (named_is_pool(status))
		return named_count(status).left > 0;
	return !status->holders && !status->front && !*slot_text(status);
}

/* Says why a slot is out of service, or returns "". */
static const char *out_text(const struct lock_view *pool, const struct slot_view *slot)
{
	if (slot->out == SLOT_FROZEN)
		return slot->freeze ? freeze_text(slot->freeze, true) : "frozen";
	if (slot->out == SLOT_RESTRICTED)
		return str("out of service, because it does not admit everybody whom %s admits",
			pool->name);
	return slot->out != SLOT_IN_SERVICE ? "retired" : "";
}

/* Says who has a slot, or returns "". */
static const char *held_text(const struct lock_view *pool, const struct slot_view *slot)
{
	const int64_t token = slot->token;

	view_each(holder, pool, holders) {
		if (holder->token != token)
			continue;

		return str("held by %s (%s)", who_text(&holder->by),
			str_join(", ", process_text(holder), duration_text(holder->age_ms),
				holder_reason_text(holder)));
	}
	return "";
}

/* Returns true if `slot` is frozen by the same freeze as `first`. */
static bool shares_freeze(const struct slot_view *first, const struct slot_view *slot)
{
	return first && first->freeze && slot->freeze &&
		strcmp(first->freeze->name, slot->freeze->name) == 0;
}

static const char *alike_text(int count)
{
	return str_if(count > 0, ", and so %s %d more", count == 1 ? "is" : "are", count);
}

/* Lists the slots that are out of service, and with `held` also those that are held. Each follows a semicolon. Adjacent slots
 * under one freeze share an entry. */
static const char *slots_list(const struct lock_view *pool, bool held)
{
	const struct slot_view *first = NULL;
	const char *list = "";
	int count = 0, alike = 0;

	view_each(slot, pool, slots) {
		const char *holder = held ? held_text(pool, slot) : "";
		const char *text = str_join(", and ", holder, out_text(pool, slot));

		if (!*text)
			continue;
		if (!*holder && shares_freeze(first, slot)) {
			alike++;
		} else if (count++ < SHOWN) {
			list = str("%s%s; %s is %s", list, alike_text(alike), slot->name, text);
			first = *holder ? NULL : slot;
			alike = 0;
		}
	}
	return str("%s%s%s", list, alike_text(alike),
		str_if(count > SHOWN, "; and %d more", count - SHOWN));
}

static const char *pool_reason_text(
	const struct lock_view *pool, const struct request *request, int err)
{
	const struct slot_counts slots = named_count(pool);
	const int64_t take = MAX(1, (int64_t)request->take);
	const bool is_short = slots.in_service < take;

	if (!is_short && (err == EBUSY || slots.left >= take))
		return "";
	return str("%s%s", pool_text(pool, take), slots_list(pool, !is_short));
}

/* Names the flags of a request that such a pool refuses. A size that was adopted from a declaration is no flag. */
static const char *misfit_text(const struct lock_view *status, const struct request *request)
{
	const char *flags =
		str_join(" and ", str_if(request->slots > 1 && !request->adapts, "--slots"),
			str_if(request->shared, "--shared"), str_if(request->every_ms, "--every"));

	return str_if(*flags, "%sa pool with named slots; leave out %s",
		str_if(!named_is_pool(status), "part of %s, ", status->slot_of), flags);
}

const char *named_reason_text(
	const struct lock_view *status, const struct request *request, int err)
{
	const struct lock_view *pool = named_pool(status);
	const bool undeclared = status->out == SLOT_UNDECLARED;

	if (!pool)
		return "";
	if (err == EINVAL && (!undeclared || *misfit_text(status, request)))
		return misfit_text(status, request);
	if (undeclared)
		return offer("%s; to list the slots:\t%s status %s", slot_text(status),
			advice_lokt(), pool->name);
	if (freezes_last(status, request->ignore))
		return "";
	if (pool == status)
		return pool_reason_text(pool, request, err);
	if (request->take > 1 && *pool_reason_text(pool, request, err))
		return str("a slot of %s, which is %s", pool->name,
			pool_reason_text(pool, request, err));
	return err == EBUSY ? "" : slot_text(status);
}

void named_print(const struct lock_view *status, const char *indent)
{
	const struct lock_view *pool = named_pool(status);
	int width = 0;

	if (pool && pool != status)
		prose_item(str("%spool    ", indent), "%s, with these slots:\n", pool->name);
	view_each(slot, pool, slots)
		width = MAX(width, (int)strlen(slot->name));
	view_each(slot, pool, slots) {
		const char *text = str_join(", and ", held_text(pool, slot), out_text(pool, slot));

		prose_item(str("%sslot    ", indent), "%-*s  %s\n", width, slot->name,
			*text ? text : "free");
	}
}

/* See named.h. */
#include "named.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/output.h"
#include "base/prose.h"
#include "base/str.h"
#include "client/declared.h"
#include "client/freeze.h"
#include "client/mount/mount.h"
#include "client/mount/request.h"
#include "core/base/spec.h"
#include "frozen.h"
#include "party.h"

#define SHOWN 5 /* the slots in a refusal, before "and N more" */

bool named_is_pool(const cJSON *status)
{
	return cJSON_HasObjectItem(status, "slot_states");
}

const cJSON *named_pool(const cJSON *status)
{
	return named_is_pool(status) ? status : json_object(status, "pool");
}

static const cJSON *slot_names(const cJSON *item, const char *pool)
{
	return cJSON_GetObjectItemCaseSensitive(json_object(item, "slot_names"), pool);
}

const char *named_slots_text(const cJSON *item, const char *pool)
{
	const char *text = "";

	json_each_in(name, slot_names(item, pool))
		if (cJSON_IsString(name))
			text = str_join(",", text, name->valuestring);
	return text;
}

const char *named_hold_name(const cJSON *holder, const char *name)
{
	const char *slot = cJSON_GetStringValue(cJSON_GetArrayItem(slot_names(holder, name), 0));

	return slot ? str("%s.%s", name, slot) : name;
}

int named_slots_used(const cJSON *pool, const cJSON *holder)
{
	int used = 0;

	json_each(slot, pool, "slot_states")
		used += !*json_text(slot, "out") &&
			json_int(slot, "token", -1) == json_int(holder, "token", 0);
	return used;
}

/* Returns the first waiter that asks for a slot by name, or NULL. */
static const cJSON *slot_waiter(const cJSON *pool, const cJSON *slot)
{
	json_each(waiter, pool, "waiters")
		json_each_in(name, slot_names(waiter, json_text(pool, "name")))
			if (cJSON_IsString(name) && json_is(slot, "name", name->valuestring))
				return waiter;
	return NULL;
}

/* Returns how many slots a waiter holds back besides those that it names. One that waits for a thaw holds back none. */
static int waiter_need(const cJSON *pool, const cJSON *waiter, int in_service)
{
	const int64_t take = party_of(waiter).take;

	if (take > in_service || json_true(waiter, "frozen"))
		return 0;
	return MAX(0, (int)take - cJSON_GetArraySize(slot_names(waiter, json_text(pool, "name"))));
}

static bool slot_is_free(const cJSON *slot)
{
	return !*json_text(slot, "out") && !json_int(slot, "token", 0);
}

struct slot_counts named_count(const cJSON *status)
{
	struct slot_counts slots = {0};

	json_each(slot, status, "slot_states") {
		slots.all++;
		slots.held += json_int(slot, "token", 0) > 0;
		slots.in_service += !*json_text(slot, "out");
		slots.free += slot_is_free(slot);
		slots.left += slot_is_free(slot) && !slot_waiter(status, slot);
	}
	json_each(waiter, status, "waiters")
		slots.left = MAX(0, slots.left - waiter_need(status, waiter, slots.in_service));
	return slots;
}

static bool waiter_is_frozen(const struct mount *mount, const cJSON *waiter, const char *pool)
{
	const char *ignore = cJSON_GetStringValue(cJSON_GetObjectItem(waiter, "ignore"));
	bool frozen = false;

	json_each(name, waiter, "names") {
		if (frozen || !cJSON_IsString(name) || strcmp(name->valuestring, pool) == 0)
			continue;
		cJSON *status = mount_status(mount, name->valuestring);

		frozen = freezes_last(status, ignore) || json_is(status, "out", "undeclared") ||
			(named_is_pool(status) &&
				named_count(status).in_service < party_of(waiter).take);
		cJSON_Delete(status);
	}
	return frozen;
}

/* It stops at the first waiter that gets no free slot, so that a long queue costs few reads. */
static void waiters_note(const struct mount *mount, cJSON *pool)
{
	const struct slot_counts slots = named_count(pool);
	int free = slots.free;
	cJSON *waiter;

	cJSON_ArrayForEach(waiter, cJSON_GetObjectItemCaseSensitive(pool, "waiters")) {
		const int need = waiter_need(pool, waiter, slots.in_service);

		if (free <= 0 || need == 0)
			continue;
		if (waiter_is_frozen(mount, waiter, json_text(pool, "name")))
			cJSON_AddTrueToObject(waiter, "frozen");
		else
			free -= need;
	}
}

static void freeze_inherit(cJSON *status, const cJSON *freeze)
{
	cJSON *all = cJSON_GetObjectItemCaseSensitive(status, "all_freezes");
	cJSON *copy = cJSON_Duplicate(freeze, true);

	cJSON_AddTrueToObject(copy, "of_pool");
	cJSON_AddItemToArray(all ? all : cJSON_AddArrayToObject(status, "all_freezes"), copy);
	if (json_is(status, "state", "free"))
		cJSON_ReplaceItemInObject(status, "state", cJSON_CreateString("frozen"));
}

void named_note(const struct mount *mount, cJSON *status)
{
	const char *name = json_text(status, "slot_of");
	cJSON *pool = *name ? mount_status(mount, name) : status;

	if (named_is_pool(pool))
		waiters_note(mount, pool);
	if (!*name || !pool)
		return;
	freezes_each(freeze, pool)
		if (json_is(freeze, "name", name) ||
			!freezes_have(status, json_text(freeze, "name")))
			freeze_inherit(status, freeze);
	cJSON_AddItemToObject(status, "pool", pool);
}

void named_unnote(cJSON *status)
{
	cJSON *item;

	cJSON_DeleteItemFromObjectCaseSensitive(status, "pool");
	cJSON_ArrayForEach(item, cJSON_GetObjectItemCaseSensitive(status, "waiters"))
		cJSON_DeleteItemFromObjectCaseSensitive(item, "frozen");
	cJSON_ArrayForEach(item, cJSON_GetObjectItemCaseSensitive(status, "all_freezes"))
		cJSON_DeleteItemFromObjectCaseSensitive(item, "of_pool");
}

const char *named_declare_command(const cJSON *pool, const char *slot)
{
	const cJSON *declared = json_object(pool, "declared");
	const char *rights = str("--user %" PRId64 "%s", json_int(declared, "uid", 0),
		str_if(declared_mode(declared) & S_IWGRP, " --group %" PRId64,
			json_int(declared, "gid", 0)));

	return str("%s declare %s %s", advice_lokt(), slot,
		declared_mode(declared) & S_IWOTH ? "--everyone" : rights);
}

/* Returns the first waiter that keeps a free slot from a new request, or NULL. */
static const cJSON *rival_find(const cJSON *pool, int in_service)
{
	json_each(waiter, pool, "waiters")
		if (waiter_need(pool, waiter, in_service) > 0)
			return waiter;
	json_each(slot, pool, "slot_states")
		if (slot_is_free(slot) && slot_waiter(pool, slot))
			return slot_waiter(pool, slot);
	return NULL;
}

static const char *rival_text(const cJSON *pool, int in_service)
{
	const struct party rival = party_of(rival_find(pool, in_service));

	return str("%s (%s) waits first%s", who_text(&rival), process_text(&rival),
		str_if(rival.take > 1, ", for %" PRId64 " slots", rival.take));
}

/* Returns "1 of 3 slots is". */
static const char *share_text(int count, int all)
{
	return str("%d of %d slot%s %s", count, all, str_plural(all), count == 1 ? "is" : "are");
}

/* Says whether a pool has `take` slots for a new request. */
static const char *pool_text(const cJSON *pool, int64_t take)
{
	const struct slot_counts slots = named_count(pool);
	const char *asked = str_if(take > 1, ", and you asked for %" PRId64, take);
	const char *free = share_text(slots.free, slots.all);

	if (slots.all == 0)
		return offer("a pool without slots; an admin can add one with:\t%s",
			named_declare_command(pool, str("%s.NAME", json_text(pool, "name"))));
	if (slots.in_service < take)
		return str("short of slots: %s in service%s",
			share_text(slots.in_service, slots.all), asked);
	if (slots.free < take)
		return str("busy: %s free%s", free, asked);
	if (slots.left < take)
		return str("busy: %s free, but %s", free, rival_text(pool, slots.in_service));
	if (lock_of(pool).lost > 0) /* it is in the way only if the pool would choose that slot */
		return str(
			"partly in use on this host, so a request may wait; for other hosts, %s free",
			free);
	return str("available: %s free", free);
}

static const char *slot_text(const cJSON *status)
{
	const struct lock_view lock = lock_of(status);
	const cJSON *pool = named_pool(status);
	const struct slot_counts slots = named_count(pool);

	if (json_is(status, "out", "undeclared"))
		return str("not a declared slot of the pool %s%s", json_text(status, "slot_of"),
			lock.holder.json ? " any more, but its holder keeps it" : "");
	if (!pool || lock.holder.json || lock.next || *json_text(status, "out") || slots.left > 0)
		return "";
	return str("free, but kept for the queue of %s, where %s", json_text(pool, "name"),
		rival_text(pool, slots.in_service));
}

const char *named_state_text(const cJSON *status)
{
	return named_is_pool(status) ? pool_text(status, 1) : slot_text(status);
}

bool named_is_free(const cJSON *status)
{
	const struct lock_view lock = lock_of(status);

	if (lock.freeze.json || lock.lost > 0)
		return false;
	if (named_is_pool(status))
		return named_count(status).left > 0;
	return !lock.holder.json && !lock.next && !*slot_text(status);
}

/* Says why a slot is out of service, or returns "". */
static const char *out_text(const cJSON *pool, const cJSON *slot)
{
	if (json_is(slot, "out", "frozen"))
		return freeze_text(json_object(slot, "freeze"), true);
	if (json_is(slot, "out", "restricted"))
		return str("out of service, because it does not admit everybody whom %s admits",
			json_text(pool, "name"));
	return *json_text(slot, "out") ? "retired" : "";
}

/* Says who has a slot, or returns "". */
static const char *held_text(const cJSON *pool, const cJSON *slot)
{
	const int64_t token = json_int(slot, "token", -1);

	json_each(item, pool, "holders") {
		/* This runs for each pair of slot and holder, where party_of() would be too slow. */
		if (json_int(item, "token", 0) != token)
			continue;
		const struct party holder = party_of(item);

		return str("held by %s (%s)", who_text(&holder),
			str_join(", ", process_text(&holder), duration_text(holder.age_ms),
				holder_reason_text(&holder)));
	}
	return "";
}

/* Returns true if `slot` is frozen by the same freeze as `first`. */
static bool shares_freeze(const cJSON *first, const cJSON *slot)
{
	const char *name = json_text(json_object(first, "freeze"), "name");

	return *name && json_is(json_object(slot, "freeze"), "name", name);
}

static const char *alike_text(int count)
{
	return str_if(count > 0, ", and so %s %d more", count == 1 ? "is" : "are", count);
}

/* Lists the slots that are out of service, and with `held` also those that are held. Each follows a semicolon. Adjacent slots
 * under one freeze share an entry. */
static const char *slots_list(const cJSON *pool, bool held)
{
	const cJSON *first = NULL;
	const char *list = "";
	int count = 0, alike = 0;

	json_each(slot, pool, "slot_states") {
		const char *holder = held ? held_text(pool, slot) : "";
		const char *text = str_join(", and ", holder, out_text(pool, slot));

		if (!*text)
			continue;
		if (!*holder && shares_freeze(first, slot)) {
			alike++;
		} else if (count++ < SHOWN) {
			list = str("%s%s; %s is %s", list, alike_text(alike),
				json_text(slot, "name"), text);
			first = *holder ? NULL : slot;
			alike = 0;
		}
	}
	return str("%s%s%s", list, alike_text(alike),
		str_if(count > SHOWN, "; and %d more", count - SHOWN));
}

static const char *pool_reason_text(const cJSON *pool, const struct request *request, int err)
{
	const struct slot_counts slots = named_count(pool);
	const int64_t take = MAX(1, (int64_t)request->take);
	const bool is_short = slots.in_service < take;

	if (!is_short && (err == EBUSY || slots.left >= take))
		return "";
	return str("%s%s", pool_text(pool, take), slots_list(pool, !is_short));
}

/* Names the flags of a request that such a pool refuses. A size that was adopted from a declaration is no flag. */
static const char *misfit_text(const cJSON *status, const struct request *request)
{
	const char *flags =
		str_join(" and ", str_if(request->slots > 1 && !request->adapts, "--slots"),
			str_if(request->shared, "--shared"), str_if(request->every_ms, "--every"));

	return str_if(*flags, "%sa pool with named slots; leave out %s",
		str_if(!named_is_pool(status), "part of %s, ", json_text(status, "slot_of")),
		flags);
}

const char *named_reason_text(const cJSON *status, const struct request *request, int err)
{
	const cJSON *pool = named_pool(status);
	const bool undeclared = json_is(status, "out", "undeclared");

	if (!pool)
		return "";
	if (err == EINVAL && (!undeclared || *misfit_text(status, request)))
		return misfit_text(status, request);
	if (undeclared)
		return offer("%s; to list the slots:\t%s status %s", slot_text(status),
			advice_lokt(), json_text(pool, "name"));
	if (freezes_last(status, request->ignore))
		return "";
	if (pool == status)
		return pool_reason_text(pool, request, err);
	if (request->take > 1 && *pool_reason_text(pool, request, err))
		return str("a slot of %s, which is %s", json_text(pool, "name"),
			pool_reason_text(pool, request, err));
	return err == EBUSY ? "" : slot_text(status);
}

void named_print(const cJSON *status, const char *indent)
{
	const cJSON *pool = named_pool(status);
	int width = 0;

	if (pool && pool != status)
		prose_item(str("%spool    ", indent), "%s, with these slots:\n",
			json_text(pool, "name"));
	json_each(slot, pool, "slot_states")
		width = MAX(width, (int)strlen(json_text(slot, "name")));
	json_each(slot, pool, "slot_states") {
		const char *text = str_join(", and ", held_text(pool, slot), out_text(pool, slot));

		prose_item(str("%sslot    ", indent), "%-*s  %s\n", width, json_text(slot, "name"),
			*text ? text : "free");
	}
}

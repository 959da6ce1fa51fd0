/* See view.h. */
#include "view.h"

#include "base/json.h"
#include "cluster.h"
#include "freeze.h"
#include "hold.h"
#include "client/proc/keeper.h"

struct party party_of(const cJSON *item)
{
	const bool call = json_is(item, "kind", "flock") || json_is(item, "kind", "fcntl");
	const int64_t keeper = keeper_first(item), position = json_int(item, "position", 0);
	const char *host = host_of(item);

	return (struct party){.json = item,
		.owner = json_text(item, "owner"),
		.host = host ? host : "",
		.mode = json_text(item, "mode"),
		.reason = json_text(item, "reason"),
		.call = call ? json_text(item, "kind") : "",
		.uid = json_int(item, "uid", -1),
		.pid = keeper ? keeper : json_int(item, "pid", 0),
		.token = json_int(item, "token", 0),
		.position = position,
		.slots = json_int(item, "slots", 1),
		.take = (int64_t)slots_taken(item),
		.age_ms = json_int(item, "age_ms", -1),
		.left_ms = json_int(item, "remaining_ms", -1),
		.waited_ms = json_int(item, "waited_ms", -1),
		.lease = json_is(item, "kind", "lease") && position == 0,
		.inherited = keeper != 0,
		.dead = json_is(item, "pid_status", "dead"),
		.run_lost = json_true(item, "rebooted"),
		.shared = json_is(item, "mode", "shared"),
		.orphan = json_true(item, "orphan")};
}

struct freeze_view freeze_of(const cJSON *freeze)
{
	return (struct freeze_view){.json = freeze,
		.name = json_text(freeze, "name"),
		.owner = json_text(freeze, "owner"),
		.label = json_text(freeze, "label"),
		.reason = json_text(freeze, "reason"),
		.uid = json_int(freeze, "uid", -1),
		.left_ms = json_int(freeze, "remaining_ms", -1),
		.wide = freeze_is_wide(json_text(freeze, "name")),
		.spares = json_true(freeze, "spares")};
}

struct lock_view lock_of(const cJSON *status)
{
	const cJSON *holder = json_object(status, "holder");
	const cJSON *first = cJSON_GetArrayItem(cJSON_GetObjectItem(status, "holders"), 0);
	struct lock_view lock = {.json = status,
		.cooldown = json_object(status, "cooldown"),
		.declared = json_object(status, "declared"),
		.name = json_text(status, "name"),
		.state = json_text(status, "state"),
		.holder = party_of(holder ? holder : first),
		.freeze = freeze_of(freezes_last(status, NULL)),
		.holders = json_count(status, "holders"),
		.waiters = json_count(status, "waiters"),
		.lost = json_count(status, "lost_locks"),
		.used = slots_used(status),
		.removed = json_true(status, "deleted")};

	json_each(waiter, status, "waiters") {
		if (lock.cooldown && json_int(waiter, "every_ms", 0) > 0)
			continue;
		if (lock.ahead++ == 0)
			lock.next = waiter;
	}
	return lock;
}

size_t waiters_once(const cJSON *lock)
{
	size_t count = 0;

	json_each(waiter, lock, "waiters") {
		const cJSON *first = cJSON_GetArrayItem(cJSON_GetObjectItem(waiter, "names"), 0);

		count += !cJSON_IsString(first) || json_is(lock, "name", first->valuestring);
	}
	return count;
}

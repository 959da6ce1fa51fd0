/* See awaited.h. */
#include "awaited.h"

#include <stdio.h>

#include "base/json.h"
#include "client/proc/keeper.h"
#include "client/mount/mount.h"
#include "client/proc/process.h"

static bool has_waiter_below(const cJSON *lock, int64_t guard)
{
	json_each(waiter, lock, "waiters")
		for (int64_t pid = keeper_local(waiter); pid > 0; pid = process_parent(pid))
			if (pid == guard)
				return true;
	return false;
}

bool awaited_find(char name[NAME_MAX_LEN + 1], const struct mount *mount, const cJSON *holder)
{
	const int64_t guard = keeper_local(holder), job = guard ? process_job(guard) : 0;
	const cJSON *found = NULL;

	if (job == guard || !process_is_named(job, "lokt"))
		return false;
	cJSON *status = mount_status(mount, NULL);

	json_each(lock, status, "locks")
		if ((!found || json_is(found, "state", "free")) && has_waiter_below(lock, guard))
			found = lock;
	const bool waits = *json_text(found, "name") != '\0';

	if (waits)
		snprintf(name, NAME_MAX_LEN + 1, "%s", json_text(found, "name"));
	cJSON_Delete(status);
	return waits;
}

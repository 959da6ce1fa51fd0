/* See awaited.h. */
#include "awaited.h"

#include <stdio.h>

#include "client/proc/keeper.h"
#include "client/mount/mount.h"
#include "client/proc/process.h"
#include "client/view/view.h"

static bool has_waiter_below(const struct lock_view *lock, int64_t guard)
{
	view_each(waiter, lock, waiters)
		for (int64_t pid = keeper_local(waiter); pid > 0; pid = process_parent(pid))
			if (pid == guard)
				return true;
	return false;
}

bool awaited_find(
	char name[NAME_MAX_LEN + 1], const struct mount *mount, const struct party *holder)
{
	const int64_t guard = keeper_local(holder), job = guard ? process_job(guard) : 0;
	const struct lock_view *found = NULL;

	if (job == guard || !process_is_named(job, "lokt"))
		return false;
	struct mount_view *status = mount_status(mount);

	view_each(lock, status, locks)
		if ((!found || found->free) && has_waiter_below(lock, guard))
			found = lock;
	const bool waits = found != NULL;

	if (waits)
		snprintf(name, NAME_MAX_LEN + 1, "%s", found->name);
	view_free(status);
	return waits;
}

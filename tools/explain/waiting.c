/* Prints a message about what blocks a command that is waiting for a lock. See waiting_say() in refusal.h. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "client/cluster.h"
#include "base/json.h"
#include "client/mount/caller.h"
#include "client/proc/holder.h"
#include "client/mount/mount.h"
#include "base/output.h"
#include "client/proc/process.h"
#include "refusal.h"
#include "client/mount/request.h"

/* Takes the waiter itself, and all behind it, out of a queue: they are not in its way. */
static void queue_cut(cJSON *status, pid_t waiter)
{
	cJSON *waiters = cJSON_GetObjectItemCaseSensitive(status, "waiters");
	int before = 0;

	json_each_in(item, waiters) {
		if (json_int(item, "pid", 0) == (int64_t)waiter && !host_is_remote(item))
			break;
		before++;
	}
	while (cJSON_GetArraySize(waiters) > before)
		cJSON_DeleteItemFromArray(waiters, before);
}

static bool list_has(const cJSON *status, const char *key, pid_t pid)
{
	json_each(item, status, key)
		if (json_int(item, "pid", 0) == (int64_t)pid && !host_is_remote(item))
			return true;
	return false;
}

/* Returns true if the waiter has got the lock meanwhile. The label of --grace names one run, so it also works in a container,
 * where the pid differs. */
static bool is_granted(const cJSON *status, const struct request *request, pid_t waiter)
{
	json_each(holder, status, "holders")
		if (holder_has_grace(holder) && json_is(holder, "owner", request->owner))
			return true;
	return list_has(status, "holders", waiter) && !list_has(status, "waiters", waiter);
}

/* Says what is in the way of one name; false if nothing is. One's own lease ends only if one gives it back. */
static bool wait_say(const struct mount *mount, enum deed deed, const struct request *request,
	const char *name, pid_t waiter)
{
	cJSON *status = mount_status(mount, name);
	struct caller caller;

	if (is_granted(status, request, waiter)) {
		cJSON_Delete(status);
		return false;
	}
	queue_cut(status, waiter);
	caller_find(&caller, mount, request->owner);
	next_runs_note(mount, status, request);
	const char *text = reason_text(status, request, EAGAIN);
	const bool found = *text;
	const cJSON *own = caller_lease(&caller, status);

	if (found && (!own || (!*request->owner && host_is_other(mount, own))))
		say("%s is %s; waiting", name, text);
	else if (found && deed == DEED_LEASE && !request->reenter && *request->owner)
		say("%s is %s; waiting for the lease of your own label %s; to renew that one instead, add --reenter",
			name, text, caller.owner);
	else if (found)
		say("%s is %s; waiting for your own lease%s; release it with: %s unlock %s%s%s",
			name, text,
			deed == DEED_HOLD && *request->owner ? " (see guard --under-lease)" : "",
			advice_lokt(), name, *request->owner ? " --owner " : "", request->owner);
	cJSON_Delete(status);
	return found;
}

/* Returns true if this process of this host has the hold: it opened the lock and still has it, or it inherited it. */
static bool is_held_by(const cJSON *holder, int64_t pid)
{
	const cJSON *keepers = cJSON_GetObjectItemCaseSensitive(holder, "keepers");

	if (host_is_remote(holder) ||
		(json_is(holder, "kind", "lease") && !holder_has_grace(holder)))
		return false;
	json_each_in(keeper, keepers)
		if (keeper->valuedouble == (double)pid)
			return true;
	return json_int(holder, "kept_by", 0) == pid ||
		(!keepers && json_int(holder, "pid", 0) == pid &&
			json_int(holder, "pid_start_ns", 0) == process_start_ns(pid));
}

/* Returns the nearest ancestor of the waiter that holds the lock, or 0. */
static int64_t ancestor_find(const cJSON *status, pid_t waiter)
{
	for (int64_t pid = process_parent(waiter); pid > 0; pid = process_parent(pid))
		json_each(holder, status, "holders")
			if (is_held_by(holder, pid))
				return pid;
	return 0;
}

/* Returns false if no ancestor holds this name. The mount refuses only a deadlock that is certain, which needs the
 * ancestor's descriptor in the waiter. */
static bool ancestor_say(const struct mount *mount, enum deed deed, const char *name, pid_t waiter)
{
	cJSON *status = mount_status(mount, name);
	const int64_t ancestor = ancestor_find(status, waiter);

	queue_cut(status, waiter);
	if (ancestor)
		say("%s is %s; waiting, but this command's own ancestor (pid %" PRId64
		    ") holds the lock, and may be waiting for this command%s",
			name, obstacle_text(status), ancestor,
			deed == DEED_HOLD
				? "; guard --reenter runs under that hold, given the same mode and enough slots"
				: "");
	cJSON_Delete(status);
	return ancestor != 0;
}

void waiting_say(
	const struct mount *mount, enum deed deed, const struct request *request, pid_t waiter)
{
	char list[REQUEST_ROOM], *rest = list, *name;
	bool said = false;

	snprintf(list, sizeof(list), "%s", request->names);
	while (!said && (name = strsep(&rest, "+")))
		said = ancestor_say(mount, deed, name, waiter);
	snprintf(list, sizeof(list), "%s", request->names);
	for (rest = list; !said && (name = strsep(&rest, "+"));)
		said = wait_say(mount, deed, request, name, waiter);
	cluster_warn_mount(mount);
}

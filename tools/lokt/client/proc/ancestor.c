/* See ancestor.h. */
#include "ancestor.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/json.h"
#include "holder.h"
#include "process.h"

/* Returns true if the process has asked for the lock `name`: it has the lock open. A --grace lease has no descriptor, so for
 * such a lease the process must instead be `lokt guard`, or its lokt-warden child, with `name` in its arguments. */
static bool has_asked(int64_t pid, const cJSON *holder, const char *name)
{
	return holder_has_grace(holder) ? process_is_guard(pid) && guard_has_argument(pid, name)
					: process_has_lock(pid, name) > 0;
}

/* Returns true if process `pid` has the hold that `holder` describes. A matching pid and start time prove that.
 *
 * The pid differs in a container, or if the process inherited the hold from a guard that has returned. Two other tests must
 * then pass. First, LOKT_TOKEN has the hold's token (`named`), or `strict` is false and the start time matches. Second, the
 * process has asked for the lock.
 *
 * A hold in a pool with named slots has names that nobody asked for, so any of its names will do. That needs the token, since
 * the job on another slot may have the same start time. */
static bool has_hold(int64_t pid, const cJSON *holder, const char *name, bool strict, bool named)
{
	const bool coeval = json_int(holder, "pid_start_ns", 0) == process_start_ns(pid);

	if (coeval && json_int(holder, "pid", 0) == pid)
		return true;
	if (!named && (strict || !coeval))
		return false;
	if (named && json_object(holder, "slot_names"))
		json_each(each, holder, "names")
			if (cJSON_IsString(each) && has_asked(pid, holder, each->valuestring))
				return true;
	return has_asked(pid, holder, name);
}

/* A nested guard for another lock replaces LOKT_TOKEN for its command. So unless `strict` is true, this also checks the
 * LOKT_TOKEN of each ancestor. */
bool ancestor_has_hold(const cJSON *holder, const char *name, bool strict)
{
	const int64_t token = json_int(holder, "token", 0);
	const char *own = getenv("LOKT_TOKEN");
	bool named = own && strtoll(own, NULL, 10) == token;
	char variable[64];

	if (host_is_remote(holder) ||
		(json_is(holder, "kind", "lease") && !holder_has_grace(holder)))
		return false;
	snprintf(variable, sizeof(variable), "LOKT_TOKEN=%" PRId64, token);
	for (int64_t pid = process_self(); pid > 0; pid = process_parent(pid)) {
		if (own && !named && !strict)
			named = process_has_variable(pid, variable);
		if (has_hold(pid, holder, name, strict, named))
			return true;
	}
	return false;
}

/* See ancestor.h. */
#include "ancestor.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "client/view/view.h"
#include "process.h"

/* Returns true if the process has asked for the lock `name`: it has the lock open. A --grace lease has no descriptor, so for
 * such a lease the process must instead be `lokt guard`, or its lokt-warden child, with `name` in its arguments. */
static bool has_asked(int64_t pid, const struct party *holder, const char *name)
{
	return party_has_grace(holder) ? process_is_guard(pid) && guard_has_argument(pid, name)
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
static bool has_hold(
	int64_t pid, const struct party *holder, const char *name, bool strict, bool named)
{
	const bool coeval = holder->start_ns == process_start_ns(pid);

	if (coeval && holder->by.pid == pid)
		return true;
	if (!named && (strict || !coeval))
		return false;
	if (named && holder->pools)
		view_each(each, holder, group)
			if (has_asked(pid, holder, each->text))
				return true;
	return has_asked(pid, holder, name);
}

/* A nested guard for another lock replaces LOKT_TOKEN for its command. So unless `strict` is true, this also checks the
 * LOKT_TOKEN of each ancestor. */
bool ancestor_has_hold(const struct party *holder, const char *name, bool strict)
{
	const int64_t token = holder->token;
	const char *own = getenv("LOKT_TOKEN");
	bool named = own && strtoll(own, NULL, 10) == token;
	char variable[64];

	if (holder->by.remote || holder->state == PARTY_LEASE)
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

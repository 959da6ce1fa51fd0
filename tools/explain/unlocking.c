/* See unlocking.h. */
#include "unlocking.h"

#include <inttypes.h>
#include <unistd.h>

#include "base/json.h"
#include "base/output.h"
#include "base/str.h"
#include "client/mount/caller.h"
#include "client/mount/label.h"
#include "client/mount/mount.h"
#include "client/proc/holder.h"
#include "client/proc/process.h"
#include "core/base/word.h"
#include "party.h"

#define NAMED 5 /* a message names at most so many waiters */

/* As in `lokt why`, a hold under another label is not the caller's own, since several agents may share one account. */
const char *release_advice(const struct mount *mount, const cJSON *status, const char *label)
{
	struct caller caller;
	char name[WORD_QUOTED];

	caller_find(&caller, mount, label);
	json_each(holder, status, "holders")
		if (caller_runs(&caller, holder))
			return str(
				"that hold is your own, and ends when its job does; "
				"to break it now, which kills a job of lokt guard: %s unlock %s --force --token %" PRId64,
				advice_lokt(), word_quote(name, json_text(status, "name")),
				json_int(holder, "token", 0));
	return "ask its holder to release it, or an admin to force it";
}

/* The status names a waiter's host only in a cluster. */
static const char *waiter_text(const struct mount *mount, const cJSON *item)
{
	const struct party waiter = party_of(item);
	cJSON *summary = *waiter.host ? NULL : mount_summary_read(mount);
	const char *text =
		str("%s%s", process_text(&waiter), str_opt(" on ", json_text(summary, "host")));

	cJSON_Delete(summary);
	return text;
}

/* Returns true if the waiter's pid is a lokt command here that asks for the lock. In a container it may be any other process, and
 * a waiting shell may be somebody's terminal. */
static bool is_waiting_lokt(const cJSON *waiter, const char *name)
{
	const int64_t pid = json_int(waiter, "pid", 0);

	return !host_is_remote(waiter) && process_is_named(pid, "lokt") &&
		guard_has_argument(pid, name);
}

bool waiters_say(const struct mount *mount, const cJSON *status, const char *label)
{
	const char *name = json_text(status, "name"), *waiters = "", *pids = "";
	bool killable = true, foreign = false;
	struct caller caller;
	int count = 0;

	caller_find(&caller, mount, label);
	json_each(waiter, status, "waiters") {
		if (label_match(label, json_text(waiter, "owner")) < MATCH_HASHED)
			continue;
		if (count++ < NAMED)
			waiters = str_join(", ", waiters, waiter_text(mount, waiter));
		pids = str("%s %" PRId64, pids, json_int(waiter, "pid", 0));
		killable &= is_waiting_lokt(waiter, name);
		foreign |= !caller_is_user(&caller, waiter) && geteuid() != 0;
	}
	if (count > 0)
		say("%s does not hold %s, but only waits for it (%s%s), so nothing was broken; to cancel the wait, end %s%s",
			label, name, waiters, str_if(count > NAMED, " and %d more", count - NAMED),
			count > 1 ? "those processes" : "that process",
			killable ? str(": %skill%s", foreign ? "sudo " : "", pids)
				 : " on its host");
	return count > 0;
}

/* Returns true if the process that has the hold is visible here, so that a guard above it would have been seen. */
static bool holder_is_visible(const struct party *holder)
{
	if (holder->lease || host_is_remote(holder->json) || holder->pid <= 0)
		return false;
	const int64_t start_ns = process_start_ns(holder->pid);

	return holder->inherited ? start_ns > 0
				 : start_ns == json_int(holder->json, "pid_start_ns", -1);
}

void survivor_say(const char *name, const cJSON *holder)
{
	const struct party party = party_of(holder);

	if (holder_is_visible(&party))
		say("%s: the job that held it (%s) keeps running without the lock, because no lokt guard kills it; "
		    "end it yourself, or it may overlap the next holder",
			name, process_text(&party));
	else if (!holder_has_grace(holder))
		say("%s: a job that held it keeps running without the lock, unless lokt guard started it",
			name);
}

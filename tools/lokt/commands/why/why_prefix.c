/* See why_prefix.h. */
#include "why_prefix.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/output.h"
#include "base/prose.h"
#include "client/cluster.h"
#include "client/freeze.h"
#include "client/mount/mount.h"
#include "client/policy.h"
#include "client/records.h"
#include "client/view/view.h"
#include "core/base/word.h"
#include "explain/why/advice.h"
#include "explain/declaration.h"
#include "explain/why/reasons.h"
#include "explain/refusal.h"
#include "why_json.h"

#define SHOWN 5 /* how many locks are listed before "and N more" */

/* Drops from `all` the freezes that do not concern `pattern`, and the locks that it does not match or that nobody holds or
 * waits for. */
static void status_narrow(struct mount_view *all, const struct policy *policy, const char *pattern)
{
	for (struct freeze_view **at = &all->freezes; *at;)
		if (policy_touches(policy, *at, pattern))
			at = &(*at)->next;
		else
			*at = (*at)->next;
	for (struct lock_view **at = &all->locks; *at;)
		if (((*at)->holders || (*at)->waiters) && freeze_covers(pattern, (*at)->name))
			at = &(*at)->next;
		else
			*at = (*at)->next;
}

/* Returns a status of `pattern` itself, with the freezes of the narrowed status `all`. */
static struct lock_view status_make(const struct mount_view *all, const char *pattern)
{
	struct lock_view status = no_lock;

	status.name = pattern;
	status.freezes = all->freezes;
	status.state = all->freezes ? "frozen" : "free";
	view_each(lock, all, locks)
		if (lock->holders)
			status.state = "held";
	status.free = strcmp(status.state, "free") == 0;
	return status;
}

static void locks_advise(struct advice *advice, const struct mount_view *all)
{
	char word[WORD_QUOTED];
	int shown = 0;

	view_each(lock, all, locks)
		if (shown++ < SHOWN)
			advice_add(advice, "explains that name", "lokt why %s",
				word_quote(word, lock->name));
}

static void text_print(
	const struct lock_view *status, const struct mount_view *all, const struct advice *advice)
{
	const int count = view_count(all->locks);
	int shown = 0;

	view_each(freeze, status, freezes)
		prose("%s\n", freeze_sentence(freeze));
	if (!status->freezes)
		prose("%s is not frozen%s\n", freeze_what(status->name),
			count > 0 ? "" : ", and none of its names is in use");
	declaration_print(status, "  ");
	view_each(lock, all, locks)
		if (shown++ < SHOWN)
			prose_item("  in use  ", "%s is %s\n", lock->name,
				*obstacle_text(lock) ? obstacle_text(lock) : "waited for");
	if (count > SHOWN)
		prose("          and %d more\n", count - SHOWN);
	if (advice->count > 0 || advice->ask)
		advice_print(advice);
}

int prefix_explain(const struct mount *mount, const char *pattern, bool json)
{
	struct mount_view *all = mount_status(mount);

	if (!all)
		return refusal_say(mount, DEED_READ, "status", errno, 0);
	struct records *records = records_read(mount, NULL);
	struct policy policy = policy_make(records, nullptr);

	status_narrow(all, &policy, pattern);
	const struct declaration *declared =
		freeze_is_prefix(pattern) ? policy_declared(&policy, pattern) : NULL;
	struct declaration described = declared ? *declared : (struct declaration){0};
	struct lock_view status = status_make(all, pattern);
	struct reasons reasons = {.name = pattern, .status = &status, .cluster = all->cluster};
	struct advice advice = {0};

	status.declared = declared ? &described : NULL;
	cluster_warn(all->cluster);
	declaration_note(mount, &status);
	caller_find(&reasons.caller, mount, NULL);
	reasons.role = rights_role(mount, &reasons.caller, declared);
	locks_advise(&advice, all);
	advice_add_thaw(&advice, &reasons, NULL);
	if (json)
		why_json_print_prefix(&status, all->locks, &advice);
	else
		text_print(&status, all, &advice);
	policy_finish(&policy);
	view_free(records);
	view_free(all);
	return output_end(status.free ? CODE_OK : CODE_HELD);
}

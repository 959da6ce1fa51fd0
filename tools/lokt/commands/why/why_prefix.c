/* See why_prefix.h. */
#include "why_prefix.h"

#include <errno.h>
#include <stdio.h>

#include "base/json.h"
#include "base/output.h"
#include "base/prose.h"
#include "client/cluster.h"
#include "client/freeze.h"
#include "client/mount/mount.h"
#include "client/policy.h"
#include "client/records.h"
#include "core/base/word.h"
#include "explain/why/advice.h"
#include "explain/declaration.h"
#include "explain/why/reasons.h"
#include "explain/refusal.h"

#define SHOWN 5 /* how many locks are listed before "and N more" */

/* Builds a status object for `pattern`, with the members "name", "state", "declared", "all_freezes" and "locks".
 * "locks" lists the matching locks that have a holder or a waiter. The caller deletes the object. */
static cJSON *status_make(const struct policy *policy, const char *pattern)
{
	const cJSON *declared = freeze_is_prefix(pattern) ? policy_declared(policy, pattern) : NULL;
	cJSON *status = cJSON_CreateObject();
	bool held = false;

	cJSON_AddStringToObject(status, "name", pattern);
	cJSON *freezes = cJSON_AddArrayToObject(status, "all_freezes");
	cJSON *locks = cJSON_AddArrayToObject(status, "locks");

	if (declared)
		cJSON_AddItemToObject(status, "declared", cJSON_Duplicate(declared, true));
	freezes_each(freeze, policy->status)
		if (policy_touches(policy, freeze, pattern))
			cJSON_AddItemToArray(freezes, cJSON_Duplicate(freeze, true));
	json_each(item, policy->status, "locks") {
		const struct lock_view lock = lock_of(item);

		if (lock.holders + lock.waiters == 0 || !freeze_covers(pattern, lock.name))
			continue;
		held |= lock.holders > 0;
		cJSON_AddItemToArray(locks, cJSON_Duplicate(item, true));
	}
	const char *idle = json_count(status, "all_freezes") > 0 ? "frozen" : "free";

	cJSON_AddStringToObject(status, "state", held ? "held" : idle);
	return status;
}

static void locks_advise(struct advice *advice, const cJSON *status)
{
	char word[WORD_QUOTED];
	int shown = 0;

	json_each(lock, status, "locks")
		if (shown++ < SHOWN)
			advice_add(advice, "explains that name", "lokt why %s",
				word_quote(word, json_text(lock, "name")));
}

static void text_print(const cJSON *status, const struct advice *advice)
{
	const int count = json_count(status, "locks");
	int shown = 0;

	freezes_each(freeze, status)
		prose("%s\n", freeze_sentence(freeze));
	if (!freezes_next(status, NULL))
		prose("%s is not frozen%s\n", freeze_what(json_text(status, "name")),
			count > 0 ? "" : ", and none of its names is in use");
	declaration_print(status, "  ");
	json_each(lock, status, "locks")
		if (shown++ < SHOWN)
			prose_item("  in use  ", "%s is %s\n", json_text(lock, "name"),
				*obstacle_text(lock) ? obstacle_text(lock) : "waited for");
	if (count > SHOWN)
		prose("          and %d more\n", count - SHOWN);
	if (advice->count > 0 || advice->ask)
		advice_print(advice);
}

int prefix_explain(const struct mount *mount, const char *pattern, bool json)
{
	cJSON *all = mount_status(mount, NULL);

	if (!all)
		return refusal_say(mount, DEED_READ, "status", errno, 0);
	cJSON *records = records_read(mount, NULL);
	const struct policy policy = {.records = records, .status = all};
	struct reasons reasons = {.name = pattern, .status = status_make(&policy, pattern)};
	const int code = json_is(reasons.status, "state", "free") ? CODE_OK : CODE_HELD;
	struct advice advice = {0};

	cluster_warn(json_object(all, "cluster"));
	reasons.cluster = cJSON_Duplicate(json_object(all, "cluster"), true);
	declaration_note(mount, reasons.status);
	caller_find(&reasons.caller, mount, NULL);
	reasons.role = rights_role(mount, &reasons.caller, json_object(reasons.status, "declared"));
	locks_advise(&advice, reasons.status);
	advice_add_thaw(&advice, &reasons, NULL);
	if (json)
		advice_print_json(&advice, reasons.status);
	else
		text_print(reasons.status, &advice);
	reasons_finish(&reasons);
	cJSON_Delete(records);
	cJSON_Delete(all);
	return output_end(code);
}

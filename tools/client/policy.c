/* See policy.h. */
#include "policy.h"

#include <string.h>

#include "base/json.h"
#include "freeze.h"

const cJSON *policy_declared(const struct policy *policy, const char *name)
{
	const cJSON *longest = NULL;

	json_each(declared, policy->records, "declared") {
		const char *pattern = json_text(declared, "name");
		const size_t len = strcspn(pattern, "*");

		if (strcmp(pattern, name) == 0)
			return declared;
		if (pattern[len] && strncmp(pattern, name, len) == 0 &&
			len >= strlen(json_text(longest, "name")))
			longest = declared;
	}
	return longest;
}

/* Before version 6 of the rules there is no "team", and no two declarations have the same. */
static bool have_one_team(const cJSON *a, const cJSON *b)
{
	return a == b ||
		(cJSON_HasObjectItem(a, "team") &&
			json_int(a, "uid", -1) == json_int(b, "uid", -1) &&
			json_int(a, "team", -1) == json_int(b, "team", -1));
}

bool policy_reaches(const struct policy *policy, const char *pattern, bool spares, const char *name)
{
	if (!freeze_covers(pattern, name))
		return false;
	return !spares ||
		have_one_team(policy_declared(policy, pattern), policy_declared(policy, name));
}

bool policy_touches(const struct policy *policy, const cJSON *freeze, const char *pattern)
{
	const char *name = json_text(freeze, "name");

	return freeze_covers(pattern, name) ||
		policy_reaches(policy, name, json_true(freeze, "spares"), pattern);
}

const cJSON *policy_freeze_next(const struct policy *policy, const char *name, const cJSON *freeze)
{
	while ((freeze = freezes_next(policy->status, freeze)))
		if (policy_reaches(
			    policy, json_text(freeze, "name"), json_true(freeze, "spares"), name))
			break;
	return freeze;
}

const cJSON *policy_freeze(const struct policy *policy, const char *name)
{
	const cJSON *last = NULL;

	for (const cJSON *each = NULL; (each = policy_freeze_next(policy, name, each));)
		last = freeze_later(last, each);
	return last;
}

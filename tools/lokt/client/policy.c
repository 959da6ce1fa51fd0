/* See policy.h. */
#include "policy.h"

#include <string.h>

#include "base/json.h"
#include "freeze.h"

static const cJSON *declared_first(const struct policy *policy)
{
	return cJSON_GetArrayItem(cJSON_GetObjectItemCaseSensitive(policy->records, "declared"), 0);
}

void policy_index(struct policy *policy)
{
	prefix_index_make(&policy->declared, declared_first(policy));
	prefix_index_make(&policy->freezes, freezes_next(policy->status, NULL));
}

void policy_finish(struct policy *policy)
{
	prefix_index_finish(&policy->declared);
	prefix_index_finish(&policy->freezes);
}

const cJSON *policy_declared(const struct policy *policy, const char *name)
{
	struct candidate each = candidate_first(&policy->declared, declared_first(policy), name);
	const cJSON *longest = NULL;

	for (; each.item; each = candidate_next(each)) {
		const cJSON *declared = each.item;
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

/* Returns true if two declarations have the same owner and team. */
static bool have_one_team(const cJSON *a, const cJSON *b)
{
	return a == b ||
		(a && b && json_int(a, "uid", -1) == json_int(b, "uid", -1) &&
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

static struct candidate freeze_first(const struct policy *policy, const char *name)
{
	return candidate_first(&policy->freezes, freezes_next(policy->status, NULL), name);
}

static bool freeze_applies(const struct policy *policy, const cJSON *freeze, const char *name)
{
	return policy_reaches(policy, json_text(freeze, "name"), json_true(freeze, "spares"), name);
}

const cJSON *policy_freeze_next(const struct policy *policy, const char *name, const cJSON *freeze)
{
	bool passed = !freeze;

	for (struct candidate each = freeze_first(policy, name); each.item;
		each = candidate_next(each)) {
		if (passed && freeze_applies(policy, each.item, name))
			return each.item;
		passed |= each.item == freeze;
	}
	return NULL;
}

const cJSON *policy_freeze(const struct policy *policy, const char *name)
{
	const cJSON *last = NULL;

	for (struct candidate each = freeze_first(policy, name); each.item;
		each = candidate_next(each))
		if (freeze_applies(policy, each.item, name))
			last = freeze_later(last, each.item);
	return last;
}

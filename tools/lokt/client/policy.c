/* See policy.h. */
#include "policy.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/str.h"
#include "client/view/view.h"
#include "core/base/spec.h"
#include "freeze.h"

/* ---- the index ---- */

/* A declaration or freeze under its prefix, which is its name up to the `*`. The prefix of @all is empty.
 *
 * The entries are sorted by prefix. Each links to the nearest earlier entry with an equal or more general prefix: "db-eu" may
 * link to "db". A lookup finds the last entry that does not sort after the name, by binary search. All entries that match the
 * name are on the chain of links that starts there. */
struct prefix_entry {
	const char *text;
	size_t len;
	const void *item;
	size_t position; /* of the item in its list */
	/* The nearest earlier entry whose prefix this entry's prefix starts with, or NULL. */
	const struct prefix_entry *outer;
};

static struct prefix_entry prefix_of(const char *name)
{
	return (struct prefix_entry){
		.text = name, .len = strcmp(name, FREEZE_ALL) == 0 ? 0 : strcspn(name, "*")};
}

static int text_compare(const struct prefix_entry *a, const struct prefix_entry *b)
{
	const int order = memcmp(a->text, b->text, MIN(a->len, b->len));

	return order ? order : (a->len > b->len) - (a->len < b->len);
}

/* Orders entries by prefix, for qsort(). Entries with the same prefix sort in reverse order of their list, because a search
 * goes backwards and should return them in the list's order. */
static int prefix_compare(const void *left, const void *right)
{
	const struct prefix_entry *a = left, *b = right;
	const int order = text_compare(a, b);

	return order ? order : (a->position < b->position) - (a->position > b->position);
}

/* Follows the `outer` links from `entry`, and returns the first entry whose prefix begins `key`. That may be `entry` itself.
 * Returns NULL if there is none. */
static const struct prefix_entry *beginning_find(
	const struct prefix_entry *entry, const struct prefix_entry *key)
{
	while (entry && (entry->len > key->len || memcmp(entry->text, key->text, entry->len) != 0))
		entry = entry->outer;
	return entry;
}

static void index_add(struct prefix_index *index, const char *name, const void *item)
{
	struct prefix_entry *entry = &index->all[index->count];

	*entry = prefix_of(name);
	entry->item = item;
	entry->position = index->count++;
}

static void index_sort(struct prefix_index *index)
{
	qsort(index->all, index->count, sizeof(*index->all), prefix_compare);
	for (size_t i = 1; i < index->count; i++)
		index->all[i].outer = beginning_find(&index->all[i - 1], &index->all[i]);
}

/* Returns the first entry whose prefix begins `name`, or NULL. Its `outer` links lead to all others. */
static const struct prefix_entry *index_find(const struct prefix_index *index, const char *name)
{
	const struct prefix_entry key = prefix_of(name);
	size_t low = 0, high = index->count;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;

		if (text_compare(&index->all[middle], &key) <= 0)
			low = middle + 1;
		else
			high = middle;
	}
	return beginning_find(low > 0 ? &index->all[low - 1] : NULL, &key);
}

/* Returns an empty index with room for the items of a list. */
static struct prefix_index index_make(const void *first)
{
	const size_t room = (size_t)view_count(first) + 1;

	return (struct prefix_index){
		.all = memory_require(calloc(room, sizeof(struct prefix_entry)))};
}

/* ---- the policy ---- */

struct policy policy_make(const struct records *records, const struct freeze_view *freezes)
{
	struct policy policy = {
		index_make(records ? records->declared : nullptr), index_make(freezes)};

	view_each(declared, records, declared)
		index_add(&policy.declared, declared->name, declared);
	view_each_in(freeze, freezes)
		index_add(&policy.freezes, freeze->name, freeze);
	index_sort(&policy.declared);
	index_sort(&policy.freezes);
	return policy;
}

void policy_finish(struct policy *policy)
{
	free(policy->declared.all);
	free(policy->freezes.all);
	*policy = (struct policy){0};
}

const struct declaration *policy_declared(const struct policy *policy, const char *name)
{
	const struct declaration *longest = NULL;

	for (const struct prefix_entry *each = index_find(&policy->declared, name); each;
		each = each->outer) {
		const struct declaration *declared = each->item;
		const char *pattern = declared->name;
		const size_t len = strcspn(pattern, "*");

		if (strcmp(pattern, name) == 0)
			return declared;
		if (pattern[len] && strncmp(pattern, name, len) == 0 &&
			(!longest || len >= strlen(longest->name)))
			longest = declared;
	}
	return longest;
}

/* Returns true if two declarations have the same owner and team. */
static bool have_one_team(const struct declaration *a, const struct declaration *b)
{
	return a == b || (a && b && a->uid == b->uid && a->team == b->team);
}

bool policy_reaches(const struct policy *policy, const char *pattern, bool spares, const char *name)
{
	if (!freeze_covers(pattern, name))
		return false;
	return !spares ||
		have_one_team(policy_declared(policy, pattern), policy_declared(policy, name));
}

bool policy_touches(
	const struct policy *policy, const struct freeze_view *freeze, const char *pattern)
{
	const char *name = freeze->name;

	return freeze_covers(pattern, name) ||
		policy_reaches(policy, name, freeze->spares, pattern);
}

static bool freeze_applies(
	const struct policy *policy, const struct freeze_view *freeze, const char *name)
{
	return policy_reaches(policy, freeze->name, freeze->spares, name);
}

const struct freeze_view *policy_freeze_next(
	const struct policy *policy, const char *name, const struct freeze_view *freeze)
{
	bool passed = !freeze;

	for (const struct prefix_entry *each = index_find(&policy->freezes, name); each;
		each = each->outer) {
		if (passed && freeze_applies(policy, each->item, name))
			return each->item;
		passed |= each->item == freeze;
	}
	return NULL;
}

const struct freeze_view *policy_freeze(const struct policy *policy, const char *name)
{
	const struct freeze_view *last = NULL;

	for (const struct prefix_entry *each = index_find(&policy->freezes, name); each;
		each = each->outer)
		if (freeze_applies(policy, each->item, name))
			last = freeze_later(last, each->item);
	return last;
}

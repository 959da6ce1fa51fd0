/* See stems.h. A stem is the name of a declaration or freeze up to its `*`. The index keeps the stems sorted, and links each
 * to the nearest earlier stem that is a prefix of it. A lookup finds the last stem that does not sort after the name, by
 * binary search. Every stem that matches the name is a prefix of that stem, so the links lead to all matches. */
#include "stems.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/json.h"
#include "core/base/spec.h"

struct stem {
	const char *text;
	size_t len;
	const cJSON *item;
	size_t position;          /* of the item in its array */
	const struct stem *outer; /* the nearest earlier stem that begins this one, or NULL */
};

static struct stem stem_of(const char *name)
{
	return (struct stem){
		.text = name, .len = strcmp(name, FREEZE_ALL) == 0 ? 0 : strcspn(name, "*")};
}

static int text_compare(const struct stem *a, const struct stem *b)
{
	const int order = memcmp(a->text, b->text, MIN(a->len, b->len));

	return order ? order : (a->len > b->len) - (a->len < b->len);
}

/* A search goes backwards, so it meets the items of one stem in the order of their array. */
static int stem_compare(const void *left, const void *right)
{
	const struct stem *a = left, *b = right;
	const int order = text_compare(a, b);

	return order ? order : (a->position < b->position) - (a->position > b->position);
}

/* Returns the first of `stem` and its outer stems that begins `key`, or NULL. */
static const struct stem *beginning_find(const struct stem *stem, const struct stem *key)
{
	while (stem && (stem->len > key->len || memcmp(stem->text, key->text, stem->len) != 0))
		stem = stem->outer;
	return stem;
}

/* An old daemon has the one "freeze" of a name as a member, which has no successor. */
static const cJSON *item_next(const cJSON *item)
{
	return item->string ? NULL : item->next;
}

void stems_make(struct stems *stems, const cJSON *first)
{
	size_t most = 1;

	for (const cJSON *item = first; item; item = item_next(item))
		most++;
	*stems = (struct stems){.all = calloc(most, sizeof(*stems->all))};
	if (!stems->all)
		return;
	for (const cJSON *item = first; item; item = item_next(item)) {
		struct stem *stem = &stems->all[stems->count];

		*stem = stem_of(json_text(item, "name"));
		stem->item = item;
		stem->position = stems->count++;
	}
	qsort(stems->all, stems->count, sizeof(*stems->all), stem_compare);
	for (size_t i = 1; i < stems->count; i++)
		stems->all[i].outer = beginning_find(&stems->all[i - 1], &stems->all[i]);
}

void stems_finish(struct stems *stems)
{
	free(stems->all);
	*stems = (struct stems){0};
}

/* Returns the last stem that does not sort after `key`, or NULL. */
static const struct stem *floor_find(const struct stems *stems, const struct stem *key)
{
	size_t low = 0, high = stems->count;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;

		if (text_compare(&stems->all[middle], key) <= 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low > 0 ? &stems->all[low - 1] : NULL;
}

static struct candidate candidate_of(const struct stem *stem)
{
	return (struct candidate){stem ? stem->item : NULL, stem};
}

struct candidate candidate_first(const struct stems *stems, const cJSON *first, const char *name)
{
	const struct stem key = stem_of(name);

	if (!stems->all)
		return (struct candidate){.item = first};
	return candidate_of(beginning_find(floor_find(stems, &key), &key));
}

struct candidate candidate_next(struct candidate candidate)
{
	if (!candidate.stem)
		return (struct candidate){.item = item_next(candidate.item)};
	return candidate_of(candidate.stem->outer);
}

/* An index of declarations or freezes, which finds the few that may apply to a name.
 *
 * An item's stem is its "name" up to the `*`, and that of @all is empty. An item is a candidate for each name that begins with
 * its stem. The caller decides whether it applies. */
#ifndef TOOLS_STEMS_H
#define TOOLS_STEMS_H

#include <stddef.h>

#include <cjson/cJSON.h>

/* It begins as zeros. Without stems_make(), every item is a candidate. */
struct stems {
	struct stem *all; /* sorted; owned */
	size_t count;
};

/* A step of a search. */
struct candidate {
	const cJSON *item;       /* NULL: the end */
	const struct stem *stem; /* NULL without an index */
};

/* Indexes the elements of an array from `first` on, which may be NULL. Without memory it makes no index. */
void stems_make(struct stems *stems, const cJSON *first);

/* Frees the index. */
void stems_finish(struct stems *stems);

/* Returns the first candidate for a name or a prefix. `first` is that of stems_make(). */
struct candidate candidate_first(const struct stems *stems, const cJSON *first, const char *name);

/* Returns the candidate after this one. */
struct candidate candidate_next(struct candidate candidate);

#endif

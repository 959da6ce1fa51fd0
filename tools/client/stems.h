/* An index of declarations or freezes, which finds the few that may apply to a name.
 *
 * An item's stem is its "name" up to the `*`, and that of @all is empty. An item is a candidate for each name that begins with
 * its stem. The caller decides whether it applies. */
#ifndef TOOLS_STEMS_H
#define TOOLS_STEMS_H

#include <stddef.h>

#include <cjson/cJSON.h>

/* An index of declarations or freezes by their names. It must start as zeros. Until stems_make() builds it, a search
 * returns every item as a candidate. */
struct stems {
	struct stem *all; /* the index's entries, sorted; stems_finish() frees them */
	size_t count;
};

/* An iterator over the declarations or freezes that may apply to a name. */
struct candidate {
	const cJSON *item; /* the current declaration or freeze; NULL at the end of the search */
	const struct stem *stem; /* the item's entry in the index; NULL without an index */
};

/* Indexes the elements of an array from `first` on, which may be NULL. Without memory it makes no index. */
void stems_make(struct stems *stems, const cJSON *first);

/* Frees the index. */
void stems_finish(struct stems *stems);

/* Starts a search for the declarations or freezes that may apply to a name or prefix, and returns the first candidate.
 * `first` is the first element of their array, as passed to stems_make(). */
struct candidate candidate_first(const struct stems *stems, const cJSON *first, const char *name);

/* Returns the candidate after this one. */
struct candidate candidate_next(struct candidate candidate);

#endif

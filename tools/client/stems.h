/* Indexes declarations or freezes by name, to find quickly the few that may apply to a lock.
 *
 * An item's stem is its "name" up to the `*`. The stem of @all is empty. A search returns the items whose stem is a prefix
 * of the lock's name. The caller then decides whether each item applies. */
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
	/* The index entry of the current declaration or freeze; NULL if no index was built. */
	const struct stem *stem;
};

/* Builds an index of a JSON array of declarations or freezes. `first` is the array's first element, or NULL for an empty
 * array. If memory runs out, no index is built and searches return every element. */
void stems_make(struct stems *stems, const cJSON *first);

/* Frees the index that stems_make() has built. */
void stems_finish(struct stems *stems);

/* Starts a search for the declarations or freezes that may apply to a name or prefix, and returns the first candidate.
 * `first` is the first element of their array, as passed to stems_make(). */
struct candidate candidate_first(const struct stems *stems, const cJSON *first, const char *name);

/* Returns the next declaration or freeze of the search that candidate_first() has started. Its `item` is NULL at the end. */
struct candidate candidate_next(struct candidate candidate);

#endif

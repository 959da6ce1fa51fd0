/* Indexes declarations or freezes by name, to find quickly the few that may apply to a lock.
 *
 * An item's prefix is its "name" up to the `*`. The prefix of @all is empty. A search returns the items whose prefix begins
 * the lock's name. The caller then decides whether each item applies. */
#ifndef TOOLS_PREFIX_INDEX_H
#define TOOLS_PREFIX_INDEX_H

#include <stddef.h>

#include <cjson/cJSON.h>

/* An index of declarations or freezes by their names. It must start as zeros. Until prefix_index_make() builds it, a search
 * returns every item as a candidate. */
struct prefix_index {
	struct prefix_entry
		*all; /* the index's entries, sorted; prefix_index_finish() frees them */
	size_t count;
};

/* An iterator over the declarations or freezes that may apply to a name. */
struct candidate {
	const cJSON *item; /* the current declaration or freeze; NULL at the end of the search */
	/* The index entry of the current declaration or freeze; NULL if no index was built. */
	const struct prefix_entry *entry;
};

/* Builds an index of a JSON array of declarations or freezes. `first` is the array's first element, or NULL for an empty
 * array. If memory runs out, no index is built and searches return every element. */
void prefix_index_make(struct prefix_index *index, const cJSON *first);

/* Frees the index that prefix_index_make() has built. */
void prefix_index_finish(struct prefix_index *index);

/* Starts a search for the declarations or freezes that may apply to a name or prefix, and returns the first candidate.
 * `first` is the first element of their array, as passed to prefix_index_make(). */
struct candidate candidate_first(
	const struct prefix_index *index, const cJSON *first, const char *name);

/* Returns the next declaration or freeze of the search that candidate_first() has started. Its `item` is NULL at the end. */
struct candidate candidate_next(struct candidate candidate);

#endif

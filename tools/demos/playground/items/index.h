/* Indexes the playground's items for searches. It keeps a bitmap of items for each hash of a trigram, a name or a status.
 * A search intersects bitmaps, and then checks only the items that remain. */
#ifndef ITEMS_INDEX_H
#define ITEMS_INDEX_H

#include <wchar.h>

#include "version.h"

/* The search index of the playground's items. A zeroed struct is an empty index. */
struct index {
	struct index_block *blocks;
	size_t count;
};

/* The conditions of a search for items. The wide strings must come from unicode_fold(). */
struct query {
	/* Words separated by spaces. Each must occur in an item's name, description or id. */
	wchar_t *words;
	wchar_t *name; /* the whole name that an item must have; empty for any name */
	/* Excludes the items whose id contains this text; NULL or empty excludes none. */
	const char *without;
	/* The status that an item must have, from model_status(); NULL for any. */
	const char *status;
};

/* Returns the number of an unused slot in the search index, which grows if necessary. A slot holds one item. */
size_t index_slot(struct index *index);

/* Stores an item's version in a slot of the search index. If `version` is NULL, frees the slot. The index takes no
 * reference, so the caller must keep the version alive. */
void index_set(struct index *index, size_t slot, struct version *version);

/* Adds the items that match `query` to `found`. */
void index_search(struct index *index, const struct query *query, struct versions *found);

/* Empties the index. */
void index_clear(struct index *index);

#endif

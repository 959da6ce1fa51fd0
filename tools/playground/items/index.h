/* Indexes the playground's items for searches. It keeps a bitmap of items for each hash of a trigram, a name or a status.
 * A search intersects bitmaps, and then checks only the items that remain. */
#ifndef ITEMS_INDEX_H
#define ITEMS_INDEX_H

#include <wchar.h>

#include "version.h"

/* All zero is the empty index. */
struct index {
	struct index_block *blocks;
	size_t count;
};

/* The conditions of a search. Wide texts are from unicode_fold(). */
struct query {
	wchar_t *words;      /* each must occur in the name, the description or the id */
	wchar_t *name;       /* the whole name, or empty for any */
	const char *without; /* no id may contain it; NULL or empty for any */
	const char *status;  /* from model_status(), or NULL for any */
};

/* Returns a free slot. */
size_t index_slot(struct index *index);

/* Puts a version into a slot, or frees the slot if it is NULL. The caller keeps the version alive. */
void index_set(struct index *index, size_t slot, struct version *version);

/* Adds all matches to `found`. */
void index_search(struct index *index, const struct query *query, struct versions *found);

/* Empties the index. */
void index_clear(struct index *index);

#endif

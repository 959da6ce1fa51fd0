/* The items of one shard, in memory. The same lines give the same table on every node. */
#ifndef ITEMS_TABLE_H
#define ITEMS_TABLE_H

#include <stdio.h>

#include "index.h"

/* All zero is the empty table. */
struct table {
	void *items; /* a tree of tsearch(3), by id */
	struct index index;
	long long seq;   /* the number of changes so far */
	long long floor; /* the highest version of any deleted item */
	size_t bytes;    /* about the size of a snapshot */
};

/* The result of a line. */
enum verdict { ITEM_DONE, ITEM_MISSING, ITEM_EXISTS, ITEM_CHANGED, ITEM_FULL, ITEM_INVALID };

/* Applies a line of the log. Only ITEM_DONE changes the table. */
enum verdict table_apply(struct table *table, const cJSON *line);

/* Returns the versions of an item, oldest first, or NULL. They last until the table changes. */
const struct versions *table_find(const struct table *table, const char *id);

/* Writes the lines that rebuild the table. Every node writes the same bytes. */
void table_snapshot(const struct table *table, FILE *out);

/* Empties the table. */
void table_clear(struct table *table);

#endif

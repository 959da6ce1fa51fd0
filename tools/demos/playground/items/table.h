/* Keeps the playground's items in memory, and applies the lines of the database log to them. All nodes apply the same lines,
 * so they all get the same table. */
#ifndef ITEMS_TABLE_H
#define ITEMS_TABLE_H

#include "core/base/text.h"
#include "index.h"

/* The capacity of the playground's database, in bytes. It decides which logged changes fail with ITEM_FULL, so changing
 * it changes the meaning of existing database logs. */
#define TABLE_ROOM (8 << 20)

/* How many of the latest item changes are kept in `recent` of struct table. */
enum { TABLE_RECENT = 128 };

/* A successful creation, update or deletion of an item. */
struct change {
	long long seq;
	long long number; /* the item's new version number; 0 for a deletion */
	const char *op;
	char id[ITEM_ID_SIZE];
};

/* All items of the playground's database, in memory. For an empty table, set `room` (the capacity in bytes) and zero the
 * rest. */
struct table {
	size_t room;
	void *items; /* the items, in a tsearch(3) tree ordered by id */
	struct index index;
	long long seq;   /* the number of item changes applied so far */
	long long floor; /* the highest version number of any deleted item */
	/* The timestamp of the latest write to the database log. It dates the changes in that write. */
	char at[ITEM_TIME_SIZE];
	/* The bytes in use, which is roughly the size of a snapshot of the table. */
	size_t bytes;
	/* The latest item changes, indexed by their `seq` modulo TABLE_RECENT. */
	struct change recent[TABLE_RECENT];
};

/* The result of applying one line of the database log. ITEM_CHANGED means that the item's version did not match
 * If-Match. */
enum verdict { ITEM_DONE, ITEM_MISSING, ITEM_EXISTS, ITEM_CHANGED, ITEM_FULL, ITEM_INVALID };

/* Applies one line of the database log to the table. The table is unchanged unless the result is ITEM_DONE. */
enum verdict table_apply(struct table *table, const cJSON *line);

/* Returns the versions of the item `id`, oldest first, or NULL if there is no such item. The list is valid until the
 * table changes. */
const struct versions *table_find(const struct table *table, const char *id);

/* Appends a snapshot of the table to `out`, as lines for the database log. Every node produces the same bytes for the
 * same table. */
void table_snapshot(const struct table *table, struct text *out);

/* Removes all items from the table, and resets its counters. The members `room` and `recent` are kept. */
void table_clear(struct table *table);

#endif

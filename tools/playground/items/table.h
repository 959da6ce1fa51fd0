/* Keeps the playground's items in memory, and applies the lines of the database log to them. All nodes apply the same lines,
 * so they all get the same table. */
#ifndef ITEMS_TABLE_H
#define ITEMS_TABLE_H

#include "core/base/text.h"
#include "index.h"

/* The bytes that a table holds. They are part of the format, since they decide the result of a line. */
#define TABLE_ROOM (8 << 20)

/* The number of changes that a table remembers. */
enum { TABLE_RECENT = 128 };

/* A change that has succeeded. */
struct change {
	long long seq;
	long long number; /* of the version that it made; 0 for a deletion */
	const char *op;
	char id[ITEM_ID_SIZE];
};

/* A table with only `room` is empty. */
struct table {
	size_t room;
	void *items; /* a tree of tsearch(3), by id */
	struct index index;
	long long seq;                      /* the number of changes so far */
	long long floor;                    /* the highest version of any deleted item */
	char at[ITEM_TIME_SIZE];            /* the time of the last batch */
	size_t bytes;                       /* about the size of a snapshot */
	struct change recent[TABLE_RECENT]; /* by `seq` */
};

/* The result of a line. */
enum verdict { ITEM_DONE, ITEM_MISSING, ITEM_EXISTS, ITEM_CHANGED, ITEM_FULL, ITEM_INVALID };

/* Applies a line of the log. Only ITEM_DONE changes the table. */
enum verdict table_apply(struct table *table, const cJSON *line);

/* Returns the versions of an item, oldest first, or NULL. They last until the table changes. */
const struct versions *table_find(const struct table *table, const char *id);

/* Writes the lines that rebuild the table. Every node writes the same bytes. */
void table_snapshot(const struct table *table, struct text *out);

/* Empties the table. It keeps its room and its recent changes. */
void table_clear(struct table *table);

#endif

/* A shard: a log on the mount, and the table that follows it. All functions are thread-safe.
 * Each reads the new lines of the log first, and returns 0 or the errno of the mount. */
#ifndef ITEMS_SHARD_H
#define ITEMS_SHARD_H

#include "table.h"

#define ITEM_SHARDS 16

/* The result of a change. */
struct outcome {
	enum verdict verdict;
	struct version *version; /* the item after the line, or NULL; the caller drops it */
};

/* Names the mount, before any other call. It does no I/O. */
void shards_init(const char *mount);

/* Returns the number of the shard for a valid id. */
int shard_of(const char *id);

/* Adds a tag to a line, commits it, and reports its result. After an error it may still apply. */
int shard_commit(cJSON *line, struct outcome *outcome);

/* Adds the versions of an item to `found`, oldest first. */
int shard_history(const char *id, struct versions *found);

/* Adds the matching items of a shard to `found`. */
int shard_search(int number, const struct query *query, struct versions *found);

/* Stores how many changes of a shard this node has applied. */
int shard_position(int number, long long *seq);

/* Returns how many changes all nodes have made since the last call. Only one thread may call it. */
long long shards_new_changes(void);

#endif

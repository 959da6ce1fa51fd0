/* One version of an item. It never changes, so a request can use it without a lock. */
#ifndef ITEMS_VERSION_H
#define ITEMS_VERSION_H

#include <stdatomic.h>

#include "model.h"

struct version {
	atomic_int references;
	long long number;
	long long seq; /* the number of the change in its shard that made this version */
	char id[ITEM_ID_SIZE];
	char created[ITEM_TIME_SIZE];
	char json[];
};

/* A list that has a reference to each of its versions. All zero is the empty list. */
struct versions {
	struct version **at;
	size_t count, room;
};

/* Returns a version with one reference. */
struct version *version_new(const cJSON *item, long long seq);

/* Adds a reference and returns `version`. */
struct version *version_keep(struct version *version);

/* Drops a reference. `version` may be NULL. */
void version_drop(struct version *version);

/* Appends a version to a list. */
void versions_add(struct versions *list, struct version *version);

/* Empties a list. */
void versions_clear(struct versions *list);

#endif

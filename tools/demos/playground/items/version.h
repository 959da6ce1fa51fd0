/* Represents one version of an item in the playground's database. A version never changes, so a thread can read it
 * without a mutex. */
#ifndef ITEMS_VERSION_H
#define ITEMS_VERSION_H

#include <stdatomic.h>

#include "model.h"

/* The number of an item's fields that a client can change: name, description, status and metadata. */
enum { VERSION_FIELDS = 4 };

struct version {
	atomic_int references;
	long long number;
	/* The sequence number, among all item changes, of the one that made this version. */
	long long seq;
	char id[ITEM_ID_SIZE];
	char created[ITEM_TIME_SIZE];
	char updated[ITEM_TIME_SIZE];
	/* The offset in `json` of each field that a client can change. The last entry is the end of those fields. */
	size_t starts[VERSION_FIELDS + 1];
	size_t len; /* the length of `json` */
	char json[];
};

/* A list of item versions, which holds a reference to each. A zeroed struct is an empty list. */
struct versions {
	struct version **at;
	size_t count, room;
};

/* Creates an item version with one reference. Its id, `number`, `seq` and timestamps come from `head`, and its fields
 * from the JSON object `set`. A field missing from `set` is copied from `old`, or gets its default if `old` is NULL. */
struct version *version_new(
	const struct version *head, const cJSON *set, const struct version *old);

/* Copies the timestamp `text` to `time`, stopping at the first character that cannot occur in a timestamp. */
void version_time(char time[ITEM_TIME_SIZE], const char *text);

/* Adds a reference and returns `version`. */
struct version *version_keep(struct version *version);

/* Drops a reference, and frees the version if that was the last. `version` may be NULL. */
void version_drop(struct version *version);

/* Appends `version` to `list`, which takes its own reference. */
void versions_add(struct versions *list, struct version *version);

/* Empties the list, and drops its references to the versions. */
void versions_clear(struct versions *list);

#endif

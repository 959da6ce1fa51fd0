/* Represents one version of an item in the playground's database. A version never changes, so a thread can read it
 * without a mutex. */
#ifndef ITEMS_VERSION_H
#define ITEMS_VERSION_H

#include <stdatomic.h>

#include "model.h"

/* The number of fields that a client can change. */
enum { VERSION_FIELDS = 4 };

struct version {
	atomic_int references;
	long long number;
	long long seq; /* the number of the change that made this version */
	char id[ITEM_ID_SIZE];
	char created[ITEM_TIME_SIZE];
	char updated[ITEM_TIME_SIZE];
	size_t starts[VERSION_FIELDS + 1]; /* in `json`: of each field, and of the rest */
	size_t len;                        /* of `json` */
	char json[];
};

/* A list that has a reference to each of its versions. All zero is the empty list. */
struct versions {
	struct version **at;
	size_t count, room;
};

/* Returns a version with one reference, and with the numbers, id and times of `head`.
 * A field that `set` lacks comes from `old`, or has its default if `old` is NULL. */
struct version *version_new(
	const struct version *head, const cJSON *set, const struct version *old);

/* Copies a time for a head. It ends before any character that is not part of a time. */
void version_time(char time[ITEM_TIME_SIZE], const char *text);

/* Adds a reference and returns `version`. */
struct version *version_keep(struct version *version);

/* Drops a reference. `version` may be NULL. */
void version_drop(struct version *version);

/* Appends a version to a list. */
void versions_add(struct versions *list, struct version *version);

/* Empties a list. */
void versions_clear(struct versions *list);

#endif

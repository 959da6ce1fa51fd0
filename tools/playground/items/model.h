/* Defines the fields of an item, a record in the playground's database, and validates the values that clients send. */
#ifndef ITEMS_MODEL_H
#define ITEMS_MODEL_H

#include <cjson/cJSON.h>
#include <stdbool.h>

#define ITEM_ID_SIZE 37   /* a UUID and its NUL */
#define ITEM_TIME_SIZE 28 /* 2026-01-02T03:04:05.678901Z and its NUL */

/* The highest version, and the most changes. JSON carries so many digits exactly. */
#define ITEM_COUNT_MAX 999999999999999LL

/* Why input was refused. */
struct flaw {
	const char *field;
	const char *why; /* "why; what to do" */
};

/* Returns the fields that a request body sets, in their stored spelling, for the caller to delete.
 * Returns NULL and fills `flaw` if the body is invalid. */
cJSON *model_fields(const cJSON *body, struct flaw *flaw);

/* Stores a UUID in lower case and with hyphens. Returns false if `text` is not a UUID. */
bool model_id(const char *text, char id[ITEM_ID_SIZE]);

/* Makes a random UUID. */
void model_new_id(char id[ITEM_ID_SIZE]);

/* Stores the present time. These strings sort in the order of time. */
void model_now(char time[ITEM_TIME_SIZE]);

/* Returns the stored spelling of a status, or NULL if `text` is not a status. */
const char *model_status(const char *text);

/* Returns a string member of an object, or "" if there is none. */
const char *model_text(const cJSON *object, const char *name);

/* Returns a member that counts something, or 0 if there is none. */
long long model_count(const cJSON *object, const char *name);

#endif

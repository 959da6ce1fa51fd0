/* Defines the fields of an item, a record in the playground's database, and validates the values that clients send. */
#ifndef ITEMS_MODEL_H
#define ITEMS_MODEL_H

#include <cjson/cJSON.h>
#include <stdbool.h>

#define ITEM_ID_SIZE 37 /* the size of an item's id, a UUID, with its NUL */
/* The size of a timestamp such as 2026-01-02T03:04:05.678901Z, with its NUL. */
#define ITEM_TIME_SIZE 28

/* The limit for an item's version number, and for the total number of changes. A JSON number holds 15 digits exactly. */
#define ITEM_COUNT_MAX 999999999999999LL

/* Describes an invalid field in a client's request. */
struct field_error {
	const char *field;
	/* The end of the error message, such as "is empty; give the item a name". */
	const char *why;
};

/* Validates the item fields in a request's body, and returns them in normalized form, for the caller to delete. Returns
 * NULL and fills `field_error` if a field is invalid. */
cJSON *model_fields(const cJSON *body, struct field_error *field_error);

/* Copies the UUID `text` to `id`, in lower case and with hyphens. Returns false if `text` is not a UUID. */
bool model_id(const char *text, char id[ITEM_ID_SIZE]);

/* Makes a random UUID. */
void model_new_id(char id[ITEM_ID_SIZE]);

/* Writes the current UTC time to `time`, in a format that sorts chronologically. */
void model_now(char time[ITEM_TIME_SIZE]);

/* Returns "Draft", "Active" or "Archived" if `text` is that item status, ignoring case. Otherwise returns NULL. */
const char *model_status(const char *text);

/* Returns a string member of an object, or "" if there is none. */
const char *model_text(const cJSON *object, const char *name);

/* Returns the member `name` of `object` as an integer from 1 to ITEM_COUNT_MAX, or 0 if it is missing or out of range. */
long long model_count(const cJSON *object, const char *name);

#endif

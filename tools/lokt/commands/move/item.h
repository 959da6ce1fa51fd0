/* Reads and validates the members of one JSON object in an export. An error does not stop the reading: the first member
 * that is missing or invalid is recorded in item::bad. */
#ifndef MOVE_ITEM_H
#define MOVE_ITEM_H

#include <sys/types.h>

#include "base/json.h"
#include "core/base/text.h"

/* A JSON object of an export that is being read, and the first error found in it. */
struct item {
	const cJSON *json;
	const char *bad; /* the key of the first JSON member that is missing or invalid, or NULL */
};

/* Records the JSON member `key` as invalid if `ok` is false. Only the first invalid member is kept, in item::bad. */
void item_require(struct item *item, const char *key, bool ok);

/* Returns the member `key` of the item's JSON object, or NULL if it is missing. */
const cJSON *item_member(const struct item *item, const char *key);

/* Returns true if `value` is a whole number from `least` to `most`. */
bool value_is_whole(const cJSON *value, int64_t least, int64_t most);

/* Returns the JSON member `key` if it is a whole number from `least` to `most`. Otherwise records the error in `item`,
 * and returns `least`. */
int64_t item_number(struct item *item, const char *key, int64_t least, int64_t most);

/* Returns the JSON member `key` as a uid or a gid. Records an error in `item` if it is missing or out of range. */
uint32_t item_id(struct item *item, const char *key);

/* Returns the time in the JSON member `key`, in ms since 1970. Records an error in `item` if it is missing or invalid. */
int64_t item_time(struct item *item, const char *key);

/* Decodes the percent-encoded JSON member `key` into the string `out`, which has `room` bytes. Records an error in `item`
 * if the result is empty, malformed or too long. */
void item_bytes(struct item *item, const char *key, char *out, size_t room);

/* Decodes the item's member "base64" into `data`, which must be empty. */
void item_contents(struct item *item, struct text *data);

/* Returns the file permissions in the JSON member "mode". Records an error in `item` unless they are four octal
 * digits. */
mode_t item_mode(struct item *item);

#endif

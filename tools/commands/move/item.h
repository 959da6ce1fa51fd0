/* Reads the members of one object in an export. A member that is missing or invalid is noted in the item, and reading goes on. */
#ifndef MOVE_ITEM_H
#define MOVE_ITEM_H

#include <sys/types.h>

#include "base/json.h"
#include "core/base/text.h"

/* A JSON object of an export that is being read, and the first error found in it. */
struct item {
	const cJSON *json;
	const char *bad; /* the first member that is missing or invalid, or NULL */
};

/* If `ok` is false, records the member `key` in item::bad, unless an earlier member is recorded there. */
void item_require(struct item *item, const char *key, bool ok);

/* Returns a member, or NULL. */
const cJSON *item_member(const struct item *item, const char *key);

/* Returns true for a whole number within these bounds. */
bool value_is_whole(const cJSON *value, int64_t least, int64_t most);

/* Returns the member `key`, which must be a whole number from `least` to `most`. Otherwise notes the member as bad, and
 * returns `least`. */
int64_t item_number(struct item *item, const char *key, int64_t least, int64_t most);

/* Returns the member `key` as a uid or a gid. Notes the member as bad if it is missing or out of range. */
uint32_t item_id(struct item *item, const char *key);

/* Returns the time in the member `key`, in milliseconds since 1970. Notes the member as bad if it is missing or invalid. */
int64_t item_time(struct item *item, const char *key);

/* Decodes the percent-encoded member `key` into `out`. Notes the member as bad unless the result has at least one byte,
 * and fits into `room` with its NUL. */
void item_bytes(struct item *item, const char *key, char *out, size_t room);

/* Decodes the item's member "base64" into `data`, which must be empty. */
void item_contents(struct item *item, struct text *data);

/* Returns the member `mode`, which has four octal digits. */
mode_t item_mode(struct item *item);

#endif

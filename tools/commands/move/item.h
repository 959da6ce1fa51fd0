/* Reads the members of one object in an export. A member that is missing or invalid is noted in the item, and reading goes on. */
#ifndef MOVE_ITEM_H
#define MOVE_ITEM_H

#include <sys/types.h>

#include "base/json.h"
#include "core/base/text.h"

/* An object that is being read. */
struct item {
	const cJSON *json;
	const char *bad; /* the first member that is missing or invalid, or NULL */
};

/* Notes a member as bad unless `ok`. */
void item_require(struct item *item, const char *key, bool ok);

/* Returns a member, or NULL. */
const cJSON *item_member(const struct item *item, const char *key);

/* Returns true for a whole number within these bounds. */
bool value_is_whole(const cJSON *value, int64_t least, int64_t most);

/* Returns such a number, or `least` if the member is bad. */
int64_t item_number(struct item *item, const char *key, int64_t least, int64_t most);

/* Returns the id of a user or a group. */
uint32_t item_id(struct item *item, const char *key);

/* Returns a time, in milliseconds since 1970. */
int64_t item_time(struct item *item, const char *key);

/* Decodes a member with percent-encoding. It must have at least one byte, and fit into `room` with its NUL. */
void item_bytes(struct item *item, const char *key, char *out, size_t room);

/* Decodes the member `base64` into an empty text. */
void item_contents(struct item *item, struct text *data);

/* Returns the member `mode`, which has four octal digits. */
mode_t item_mode(struct item *item);

#endif

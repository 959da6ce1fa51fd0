/* JSON as the mount and the demo write it, read with cJSON. */
#ifndef TOOLS_JSON_H
#define TOOLS_JSON_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "json_exact.h"

struct text;

/* Runs its body with `item` declared as each element of an array, which may be NULL. */
#define json_each_in(item, array)                                                                  \
	for (const cJSON *item = cJSON_GetArrayItem(array, 0); item; item = item->next)

/* Does the same for the array in a member, which may be missing. */
#define json_each(item, object, key)                                                               \
	json_each_in(item, cJSON_GetObjectItemCaseSensitive(object, key))

/* Parses one JSON object and cleans every string in it (text_clean), so that all of it may go to
 * a terminal. Paths become spellings (spelling.h). The caller deletes it. NULL with errno set; EBADMSG if `text` is anything else. */
cJSON *json_parse(const char *text);

/* Reads a whole file that holds one object. NULL with errno set; EBADMSG if it is not one. */
cJSON *json_read(const char *path);

/* Does the same, but leaves the bytes of every string as the mount has them. They are not safe to print. */
cJSON *json_read_raw(const char *path);

/* Reads all of the file at `path`, NUL-terminated; the caller frees it. NULL with errno set. */
char *json_slurp(const char *path);

/* Returns a member, or NULL. `object` may be NULL, here and below. */
cJSON *json_member(const cJSON *object, const char *key);

/* A member as text; "" if there is none. */
const char *json_text(const cJSON *object, const char *key);

/* Returns true if this member is a string equal to `text`. */
bool json_is(const cJSON *object, const char *key, const char *text);

/* Returns true if this member is true. */
bool json_true(const cJSON *object, const char *key);

/* Returns the value of a number, or `otherwise` if `item` is none. */
int64_t json_integer(const cJSON *item, int64_t otherwise);

/* A member as a number; `otherwise` if there is none. */
int64_t json_int(const cJSON *object, const char *key, int64_t otherwise);

/* A member that is an object; NULL if there is none, or it is null. */
const cJSON *json_object(const cJSON *object, const char *key);

/* Copies the file at `path`, one JSON object, to standard output as it is, with a newline at its
 * end. Returns 0 or an errno. */
int json_copy(const char *path);

/* The number after "key": in one line of JSON, exact to 64 bits. A string in the line cannot look
 * like the key, for its quotes would be escaped. False if there is none. */
bool json_u64(const char *line, const char *key, uint64_t *value);

/* Closes the object in `text`, prints it as a line, and frees it. Ends the program if memory has run out. */
void json_object_print(struct text *text);

#endif

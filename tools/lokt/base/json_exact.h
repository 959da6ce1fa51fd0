/* Parses and prints JSON without changing its integers.
 *
 * cJSON keeps a number as a double, which rounds integers above 2^53. From 10^15 on it also prints an integer with 15
 * digits and an exponent, if that is nearly the same number. So all of tools/ prints with json_format(), and
 * tests/tree/layers.sh checks that. */
#ifndef TOOLS_JSON_EXACT_H
#define TOOLS_JSON_EXACT_H

#include <cjson/cJSON.h>

/* Parses one JSON value, which the caller deletes. Returns NULL if `text` is not exactly one value, or with errno ENOMEM.
 * A large integer keeps its original digits, even in a copy, and json_format() prints those. So to change such a number,
 * replace its item: cJSON_SetNumberValue() would leave the old digits. */
cJSON *json_parse_exact(const char *text);

/* Returns `value` as one line, with every integer in full. The caller frees it with cJSON_free(). Returns NULL if `value`
 * is NULL, or if memory is short. */
char *json_format(const cJSON *value);

#endif

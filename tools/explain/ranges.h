/* Words for the bytes of a lock on a file. */
#ifndef TOOLS_RANGES_H
#define TOOLS_RANGES_H

#include <stddef.h>

#include <cjson/cJSON.h>

#define RANGES_TEXT 200 /* room for what the functions below append */

/* Appends "byte 7", "bytes 10-19" or "bytes 10-end" for an object with "start" or "end", and nothing for any other. */
void range_append(char *out, size_t room, const cJSON *range);

/* Appends the first ranges of a holder or waiter, after a comma unless `out` is empty: "bytes 0-9 and byte 20 (shared)".
 * A range names its mode if that is not the holder's. Appends nothing for a lock on a whole file. */
void ranges_append(char *out, size_t room, const cJSON *claim);

#endif

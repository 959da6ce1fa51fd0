/* Words for the bytes of a lock on a file. The texts are strings of base/str.h. */
#ifndef TOOLS_RANGES_H
#define TOOLS_RANGES_H

#include <cjson/cJSON.h>

/* Returns "byte 7", "bytes 10-19" or "bytes 10-end" for an object with "start" or "end", and "" for any other. */
const char *range_text(const cJSON *range);

/* Returns the first ranges of a holder or waiter: "bytes 0-9 and byte 20 (shared)". A range names its mode if that is not
 * the holder's. Returns "" for a lock on a whole file. */
const char *ranges_text(const cJSON *claim);

#endif

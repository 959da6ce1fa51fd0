/* Finds out whether this process runs under a hold, such as that of an outer `lokt guard`. */
#ifndef TOOLS_ANCESTOR_H
#define TOOLS_ANCESTOR_H

#include <stdbool.h>

#include <cjson/cJSON.h>

/* Returns true if this process or an ancestor has the hold `holder`, which is an element of "holders" in the status of
 * the lock `name`. With `strict`, only the holder's pid or this process's own LOKT_TOKEN can identify the hold. Without
 * it, an ancestor's LOKT_TOKEN or start time can too, and several holders may then match. */
bool ancestor_has_hold(const cJSON *holder, const char *name, bool strict);

#endif

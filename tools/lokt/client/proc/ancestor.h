/* Finds out whether this process runs under a hold, such as that of an outer `lokt guard`. */
#ifndef TOOLS_ANCESTOR_H
#define TOOLS_ANCESTOR_H

#include <stdbool.h>

#include "client/view/view.h"

/* Returns true if this process or an ancestor has the hold `holder`, which is one of the holders of
 * the lock `name`. With `strict`, only the holder's pid or this process's own LOKT_TOKEN can identify the hold. Without
 * it, an ancestor's LOKT_TOKEN or start time can too, and several holders may then match. */
bool ancestor_has_hold(const struct party *holder, const char *name, bool strict);

#endif

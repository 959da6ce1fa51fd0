/* The lock that a holder's job waits for, as in `lokt guard backup -- lokt guard repo -- COMMAND`. */
#ifndef TOOLS_AWAITED_H
#define TOOLS_AWAITED_H

#include <stdbool.h>

#include <cjson/cJSON.h>

#include "core/base/spec.h"

struct mount;

/* Finds the lock that a holder's job waits for. Returns true if the holder is a `lokt guard` on this host whose command is
 * another lokt, and that lokt or a descendant waits for a lock of this mount. It then writes the lock's name. For a group
 * of locks (a+b) it writes the first name that is not free. */
bool awaited_find(char name[NAME_MAX_LEN + 1], const struct mount *mount, const cJSON *holder);

#endif

/* Finds the second lock for which a holder's job is waiting, such as `repo` in `lokt guard backup -- lokt guard repo --
 * COMMAND`. */
#ifndef TOOLS_AWAITED_H
#define TOOLS_AWAITED_H

#include <stdbool.h>

#include "client/view/view.h"
#include "core/base/spec.h"

struct mount;

/* Finds the lock for which a holder's job is waiting, as in `lokt guard a -- lokt guard b -- COMMAND`. Writes that lock's
 * name and returns true, or returns false if there is none. It works only for a `lokt guard` on this host whose command is
 * itself lokt. For a group of locks (a+b) it writes the first name that is not free. */
bool awaited_find(
	char name[NAME_MAX_LEN + 1], const struct mount *mount, const struct party *holder);

#endif

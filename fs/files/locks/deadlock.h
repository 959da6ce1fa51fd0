/* Deadlocks: what only /proc can tell of them. The rule is the engine's. */
#ifndef FS_DEADLOCK_H
#define FS_DEADLOCK_H

#include <stdbool.h>

#include "fs/system/proc/process.h"

struct daemon;
struct spec;

/* Looks at some of those who have waited long enough to be suspected, and tells the engine what their
 * processes have. True: there are more. */
bool deadlocks_look(struct daemon *daemon);

/* Returns true if `reader` has a descriptor of a hold that blocks `wanted`, the request of its relative `asker`. Writes that
 * lock's name to `name`, which has room for any. Returns false if it is not sure. */
bool deadlock_find_own(struct daemon *daemon, struct process_id reader, struct process_id asker,
	const struct spec *wanted, char *name);

#endif

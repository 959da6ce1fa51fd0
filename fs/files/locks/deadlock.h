/* Deadlocks: what only /proc can tell of them. The rule is the engine's. */
#ifndef FS_DEADLOCK_H
#define FS_DEADLOCK_H

#include <stdbool.h>

struct asker;
struct daemon;
struct spec;

/* Looks at some of those who have waited long enough to be suspected, and tells the engine what their
 * processes have. True: there are more. */
bool deadlocks_look(struct daemon *daemon);

/* Returns true if the sender of a refused request has a descriptor of a hold that blocks `wanted`, and writes that lock's
 * name to `name`, which has room for any. Returns false if it is not sure. Reads /proc only if the sender or a near ancestor
 * has opened a lock. */
bool deadlock_own(
	struct daemon *daemon, const struct asker *asker, const struct spec *wanted, char *name);

#endif

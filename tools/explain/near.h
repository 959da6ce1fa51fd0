/* The note about a name that the mount does not know, and that is spelt almost like one that it knows. */
#ifndef TOOLS_NEAR_H
#define TOOLS_NEAR_H

#include <stdbool.h>
#include <stddef.h>

struct mount;

/* A set of lock names from which to suggest the right spelling. It must start as zeros. It takes only a few thousand names
 * from each source, such as the log or a folder, so that the cost on a large mount is bounded. */
struct known {
	void *tree; /* for tsearch(3); it owns the names */
	size_t count;
	bool listed; /* the names in the mount's jobs/ and locks/ have been added */
};

void known_finish(struct known *known);

/* Adds a name that the caller has come across, such as one of the log. */
void known_add(struct known *known, const char *name);

/* Returns the known name that is spelt almost like `name`, or NULL. It lasts as long as the set. */
const char *known_nearest(const struct known *known, const char *name);

/* Says which known name is nearest to `name`, if hints_are_wanted(). Says nothing if none is near, if `name` is a path, or if it
 * is in use, frozen, in a cooldown or a remembered job. */
void known_near_say(struct known *known, const struct mount *mount, const char *name);

/* Suggests the name in the mount's jobs/ or locks/ that is spelt almost like the unknown `name`. This is known_near_say()
 * with a fresh set. */
void near_say(const struct mount *mount, const char *name);

#endif

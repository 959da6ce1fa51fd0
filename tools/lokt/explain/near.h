/* Suggests the right spelling when the user gives an unknown lock name that is close to a known one. */
#ifndef TOOLS_NEAR_H
#define TOOLS_NEAR_H

#include <stdbool.h>
#include <stddef.h>

struct mount;

/* A set of lock names from which to suggest the right spelling. It must start as zeros. It takes only a few thousand names
 * from each source, such as the log or a folder, so that the cost on a large mount is bounded. */
struct known {
	void *tree; /* the set's lock names, as a tree of tsearch(3) that owns them */
	size_t count;
	bool listed; /* true once the lock names in the mount's jobs/ and locks/ are in the set */
};

void known_finish(struct known *known);

/* Adds a lock name to the set of spelling suggestions, such as a name from the audit log. */
void known_add(struct known *known, const char *name);

/* Returns the name in the set that is spelt most like `name`, or NULL if none is close. The result lasts as long as the set. */
const char *known_nearest(const struct known *known, const char *name);

/* Prints a hint with the known lock name that is spelt most like `name`. Prints nothing if no name is close, or standard
 * error is not a terminal. It is also silent if `name` is a path, or a lock or job that the mount knows. */
void known_near_say(struct known *known, const struct mount *mount, const char *name);

/* Prints a hint if `name` is unknown, and a name in the mount's jobs/ or locks/ is spelt almost the same. To check many
 * names, use known_near_say(), which lists those folders only once. */
void near_say(const struct mount *mount, const char *name);

/* If standard error is a terminal, names up to three jobs of lokt cron that the user may have meant, such as billing-dcb118
 * for billing. */
void cron_namesakes_say(const struct mount *mount, const char *name);

#endif

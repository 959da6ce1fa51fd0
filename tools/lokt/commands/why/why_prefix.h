/* Implements `lokt why` for a prefix of lock names, or for @all (every lock). It prints the freezes, the declaration, and
 * the matching locks that are in use. */
#ifndef TOOLS_WHY_PREFIX_H
#define TOOLS_WHY_PREFIX_H

#include <stdbool.h>

struct mount;

/* Prints the freezes, the declaration and the locks in use for `pattern`, which is a prefix of lock names or @all.
 * Returns the exit code, which is CODE_HELD if a matching lock is held or frozen. */
int prefix_explain(const struct mount *mount, const char *pattern, bool json);

#endif

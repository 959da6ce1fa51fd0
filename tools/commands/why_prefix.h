/* lokt why for a prefix or @all: its freezes, its declaration, and its names that are in use. */
#ifndef TOOLS_WHY_PREFIX_H
#define TOOLS_WHY_PREFIX_H

#include <stdbool.h>

struct mount;

/* Prints the freezes, the declaration and the names in use for `pattern`, a prefix or @all. Returns the exit code, which is
 * CODE_HELD if one of the names is held or frozen. */
int prefix_explain(const struct mount *mount, const char *pattern, bool json);

#endif

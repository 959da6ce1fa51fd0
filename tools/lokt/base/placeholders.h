/* Recognizes and removes the links that protect a mount point while nothing is mounted. See core/base/placeholder.h. */
#ifndef TOOLS_PLACEHOLDERS_H
#define TOOLS_PLACEHOLDERS_H

#include <stdbool.h>

/* Returns true if `name` in the directory `dir` is an ordinary entry: neither such a link, nor "." or "..". */
bool entry_is_ordinary(int dir, const char *name);

/* Removes the links from the directory `point`. Returns true if it has removed any. It prints nothing. */
bool placeholders_remove(const char *point);

#endif

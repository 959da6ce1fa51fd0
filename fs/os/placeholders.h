/* Makes, recognizes and removes the placeholders: the dangling symbolic links that Lokt leaves in the directory under its mount.
 * While nothing is mounted, they make `mkdir -p run` and `>renew` fail, which would otherwise succeed on the disk. */
#ifndef FS_OS_PLACEHOLDERS_H
#define FS_OS_PLACEHOLDERS_H

#include <stdbool.h>

/* Returns true if `name` in the directory `dir` is an ordinary entry: neither such a link, nor "." or "..". */
bool entry_is_ordinary(int dir, const char *name);

/* Makes the missing links in `dir`, which is the directory at `point` or the one that a mount covers there. Returns 0 or an errno.
 * A mount point below a sticky directory such as /tmp gets none, since scripts remove it with rmdir(1). */
int placeholders_make(int dir, const char *point);

/* Removes the links from the directory `point`. Returns true if it has removed any. It prints nothing. */
bool placeholders_remove(const char *point);

#endif

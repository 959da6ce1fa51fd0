/* Converts between the paths of files and the names of their locks. Such a name is the path relative to the mount point,
 * such as "run/backup.lock". */
#ifndef CORE_PATH_H
#define CORE_PATH_H

#include <stdbool.h>
#include <stddef.h>
#include <string.h>

#include "spec.h"

/* Returns true for the name of a lock on a file. No other name has a '/'. */
static inline bool name_is_path(const char *name)
{
	return strchr(name, '/') != NULL;
}

/* Returns true if there are several names, as in spec::names. A '+' in a path joins nothing. */
static inline bool names_are_group(const char *names)
{
	return strchr(names, '+') && !name_is_path(names);
}

/* Writes the name for any path. If path_escape() would make it longer than NAME_MAX_LEN, a '~' and a hash of the whole
 * path replace its end. */
void path_shorten(const char *path, char name[NAME_MAX_LEN + 1]);

/* Returns true if a name ends as one that was shortened does. */
bool path_is_short(const char *name);

/* Writes the name for a path below run/ or files/. Returns false if it is elsewhere, or has an empty part, "." or "..". */
bool path_name(const char *path, char name[NAME_MAX_LEN + 1]);

/* Writes a name as one file name, with %2F for '/' and %25 for '%'. */
void path_escape(const char *name, char file[NAME_MAX_LEN + 1]);

/* Reads `file[0..len)` as such a file name. Any other '%' stands for itself. Returns OK, ERR_TOO_LONG past SPEC_MAX, or
 * ERR_INVALID if path_name() refuses the path. */
int path_unescape(const char *file, size_t len, char name[NAME_MAX_LEN + 1]);

/* Reads `FILE@token=N`, which names a grant on a file for `rm`. Returns OK, ERR_INVALID or ERR_TOO_LONG. */
int path_grant_parse(const char *text, size_t len, struct spec *spec);

#endif

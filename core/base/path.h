/* Converts between the paths of files and the names of their locks. Such a name is the path relative to the mount point,
 * such as "run/backup.lock". */
#ifndef CORE_PATH_H
#define CORE_PATH_H

#include <stdbool.h>
#include <stddef.h>
#include <string.h>

#include "spec.h"

/* Returns true if `name` is the name of a lock on a file. Only those names contain a '/'. */
static inline bool name_is_path(const char *name)
{
	return strchr(name, '/') != NULL;
}

/* Returns true if `names` is a group of locks such as "a+b". In a file's path, '+' is an ordinary character. */
static inline bool names_are_group(const char *names)
{
	return strchr(names, '+') && !name_is_path(names);
}

/* Converts a file's path to the name of its lock. The name equals the path, unless path_escape() would make it longer
 * than NAME_MAX_LEN. The end is then replaced by a '~' and a hash of the whole path. */
void path_shorten(const char *path, char name[NAME_MAX_LEN + 1]);

/* Returns true if a lock's name looks as if path_shorten() had cut it: it ends with a '~' and 16 more characters. */
bool path_is_short(const char *name);

/* Checks a file's path, and converts it to the name of the file's lock. Returns false if the path is not below run/ or
 * files/, or if a component is empty, "." or "..". */
bool path_name(const char *path, char name[NAME_MAX_LEN + 1]);

/* Escapes a lock's name for use as a file name, with %2F for '/' and %25 for '%'. */
void path_escape(const char *name, char file[NAME_MAX_LEN + 1]);

/* Converts the escaped path `file[0..len)` to the name of its lock. Decodes %2F and %25, and keeps any other '%'.
 * Returns OK, ERR_TOO_LONG if `len` exceeds SPEC_MAX, or ERR_INVALID if path_name() refuses the path. */
int path_unescape(const char *file, size_t len, char name[NAME_MAX_LEN + 1]);

/* Parses `FILE@token=N` into `spec`. A user passes this name to rm(1) to break one hold on a file. Returns OK,
 * ERR_INVALID or ERR_TOO_LONG. */
int path_grant_parse(const char *text, size_t len, struct spec *spec);

#endif

/* Encodes the path of a file in run/ or files/ for printing, since such a path may contain any bytes.
 *
 * A path that is safe to print stays as it is. Any other is percent-encoded, including its slashes: run%2Fa%0Ab. The result
 * is called the path's spelling. Each path has exactly one spelling, so lokt prints, compares and passes on spellings, and a
 * user can paste them. */
#ifndef TOOLS_SPELLING_H
#define TOOLS_SPELLING_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

#include "core/base/spec.h"
#include "core/base/word.h"

/* The buffer size for a lock's name after spelling_make() has encoded it. */
#define SPELLING_ROOM (3 * NAME_MAX_LEN + 1)

/* Returns true if `text` begins with run/ or files/. The slash may be percent-encoded. */
bool spelling_is_path(const char *text);

/* Copies `path` to `out`, percent-encoded if it is not safe to print. `out` needs 3 * strlen(path) + 1 bytes. */
void spelling_make(char *out, const char *path);

/* Decodes `text`, a path as spelling_make() writes it, into `path`. Returns false if the result is too long or contains a
 * NUL. */
bool spelling_read(char path[PATH_MAX], const char *text);

/* Writes the name of the lock on the file `path`, encoded for printing. A long path gets a shortened name. Returns false
 * unless `path` is a normalized path that begins with run/ or files/. */
bool spelling_of_lock(char name[SPELLING_ROOM], const char *path);

/* Writes the file name under which the lock `name` appears in the mount's status/, freezes/ and locks/. */
void spelling_entry(char file[NAME_MAX_LEN + 1], const char *name);

#endif

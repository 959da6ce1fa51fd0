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

#define SPELLING_ROOM (3 * NAME_MAX_LEN + 1) /* for the spelling of any lock's name */

/* Returns true if `text` begins with run/ or files/, encoded or not. */
bool spelling_is_path(const char *text);

/* Writes the spelling of `path`. `out` needs three bytes for each of the path's, and one more. */
void spelling_make(char *out, const char *path);

/* Writes the bytes that `text` spells. Returns false if they are too many, or one is 0. */
bool spelling_read(char path[PATH_MAX], const char *text);

/* Spells the name of the lock on `path`, which is shortened if the path is long. Returns false if it is no clean path
 * from run/ or files/ on. */
bool spelling_of_lock(char name[SPELLING_ROOM], const char *path);

/* Writes the file name that a lock has in status/, freezes/ and locks/. */
void spelling_entry(char file[NAME_MAX_LEN + 1], const char *name);

#endif

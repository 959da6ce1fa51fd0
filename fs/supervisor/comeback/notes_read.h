/* Reads the notes that a mount point's daemons have left. It changes and decides nothing. README.md lists the notes. */
#ifndef FS_NOTES_READ_H
#define FS_NOTES_READ_H

#include "core/base/text.h"
#include "fs/options/options.h"
#include "note_places.h"
#include "choice_types.h"

/* Reads the attribute that names the state directory. Call it only while nothing is mounted at the mount point. */
void notes_read_state(const char *mountpoint, struct named_state *state);

/* Reads that attribute and all copies of the note of progress. `likely` is the directory that would serve without them. Call it
 * only while nothing is mounted at the mount point. */
void notes_read(const char *mountpoint, const char *likely, struct point_notes *notes);

/* Reads the copies of the note of progress for a mount that serves. `below` is the directory that it covers, or -1. */
void notes_read_covered(const struct options *options, int below, struct progress_copies *copies);

/* Reads the note of progress in the file `name` of the directory `base`, and the path of its mount point. Returns false if the
 * file has no such note. */
bool notes_read_file(
	int base, const char *name, struct progress *progress, char mountpoint[PATH_MAX]);

/* Returns when the last daemon of `state` started, in nanoseconds since 1970, if that was at this mount point. Else returns 0,
 * with errno set. */
int64_t notes_read_since(const char *state, const char *mountpoint);

/* Appends the options that the state directory `state` has saved to `text`, behind a comma. Returns false if it has no whole
 * note of them. */
bool notes_read_options(const char *state, struct text *text);

#endif

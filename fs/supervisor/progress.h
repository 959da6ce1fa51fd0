/* Keeps a note of how far a mount point's log had come when its daemon last started or stopped. The note lies outside
 * the state directory, so it survives if that directory is emptied or replaced.
 *
 * The note is an extended attribute of the directory that the mount covers. If that cannot be written or would not
 * survive a reboot, the note is a file in the default state directory. Neither is synced. */
#ifndef FS_PROGRESS_H
#define FS_PROGRESS_H

#include <stdbool.h>
#include <stdint.h>

#include "fs/carry/log_mark.h"
#include "options.h"

struct progress {
	struct chain_head line; /* the last one; `seq` is 0 if no log could be written */
	uint64_t end;           /* the offset behind that line */
	uint64_t tokens;        /* above every token granted by then; 0: not known */
	int64_t wall_ms;        /* when the note was written */
};

/* Notes that the log has come to `seen`, or removes the note for a host of a cluster. `below` is the directory below the
 * mount, or -1. A failure is not reported: served_note() warns of the same. */
void progress_write(const struct options *options, int below, const struct seen *seen);

/* Reads the note. Nothing may be mounted at the mount point. Returns false if there is none for this state directory. */
bool progress_read(const struct options *options, struct progress *progress);

#endif

/* How far the log of a mount point had come when its daemon last started or stopped. This note lies outside the state
 * directory, so it remains when that is emptied or replaced.
 *
 * Like the note of served.h, it is an extended attribute of the directory below the mount. Where that cannot be written or
 * would not survive a reboot, a file in the default directory has it. Neither is synced. */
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

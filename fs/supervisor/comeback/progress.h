/* Keeps a note of how far a mount point's log had come when its daemon last started or stopped. The note lies outside
 * the state directory, so it survives if that directory is emptied or replaced.
 *
 * The note is an extended attribute of the directory that the mount covers. If that cannot be written or would not
 * survive a reboot, the note is a file in the default state directory, unless the log is in that directory too.
 * If the mount point is immutable, its parent gets the attribute too. The note is never synced to the disk. */
#ifndef FS_PROGRESS_H
#define FS_PROGRESS_H

#include <limits.h>
#include <stdbool.h>
#include <stdint.h>

#include "fs/carry/log_mark.h"
#include "fs/options/options.h"

struct progress {
	struct chain_head line; /* the log's last line; its `seq` is 0 if no log could be written */
	uint64_t end;           /* the log offset at which the last line ends */
	uint64_t tokens;        /* a number above every token granted so far; 0 if not known */
	int64_t wall_ms;        /* when the note was written */
	char state[PATH_MAX];   /* the state directory */
};

/* Records at the mount point that the log has reached the line `seen`. The record of a cluster's host has no
 * line. `below` is a descriptor of the directory that the mount covers, or -1. A failure is not reported, since
 * served_note() warns of it. */
void progress_write(const struct options *options, int below, const struct seen *seen);

/* Reads what progress_write() has recorded. Returns false if there is no record for this state directory. Call it only
 * while nothing is mounted at the mount point. */
bool progress_read(const struct options *options, struct progress *progress);

/* As progress_read(), but the record may be of any state directory. */
bool progress_last(const struct options *options, struct progress *progress);

/* Returns the name of the cluster whose host has written the record, or "" for a single host. */
const char *progress_cluster(const struct progress *progress);

#endif

/* Searches for the state directories that have served a mount point, and inspects them. It changes and decides nothing. Call
 * these functions only while nothing is mounted at the mount point. */
#ifndef FS_STATE_DIR_SCAN_H
#define FS_STATE_DIR_SCAN_H

#include "choice.h"
#include "fs/options/options.h"

/* Finds the directory that the mount point's attribute names, and searches the default state directories, their subfolders and
 * their links. state_dir_scan_finish() frees the result. */
void state_dir_scan_read(const struct options *options, struct state_dir_scan *scan);
void state_dir_scan_finish(struct state_dir_scan *scan);

/* Fills in candidate_dir::remaining, or the name of the cluster if the directory belongs to one. */
void state_dir_scan_remaining(struct candidate_dir *found);

/* Inspects a directory for choice_judge(), and corrects the cluster in `state`. The result points into `state`. */
struct former_state state_dir_scan_former(struct named_state *state, const char *mountpoint);

/* Compares the log in the state directory `dir`, whose path is `path`, with `noted`. If that is NULL, it only looks whether there
 * is a log. Returns false after a message. */
bool state_dir_scan_log(
	int dir, const char *path, const struct progress *noted, struct log_look *look);

#endif

/* Searches for the state directories that have served a mount point, and inspects them. It changes and decides nothing. Call
 * these functions only while nothing is mounted at the mount point. */
#ifndef FS_SURVEY_H
#define FS_SURVEY_H

#include "choice.h"
#include "fs/options/options.h"

/* Finds the directory that the mount point's attribute names, and searches the default state directories, their subfolders and
 * their links. survey_finish() frees the result. */
void survey_read(const struct options *options, struct survey *survey);
void survey_finish(struct survey *survey);

/* Fills in contender::stock, or the name of the cluster if the directory belongs to one. */
void survey_stock(struct contender *found);

/* Inspects a directory for choice_judge(), and corrects the cluster in `state`. The result points into `state`. */
struct former_state survey_former(struct named_state *state, const char *mountpoint);

/* Compares the log in the state directory `dir`, whose path is `path`, with `noted`. If that is NULL, it only looks whether there
 * is a log. Returns false after a message. */
bool survey_log(int dir, const char *path, const struct progress *noted, struct log_look *look);

#endif

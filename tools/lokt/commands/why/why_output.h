/* Prints, for `lokt why`, the last lines of a failed job's output, or where to find them. */
#ifndef TOOLS_WHY_OUTPUT_H
#define TOOLS_WHY_OUTPUT_H

#include "client/view/view.h"

struct mount;
struct reasons;

/* If the lock that `reasons` describes is a watched job whose last run did not succeed, prints the last lines of that
 * run's output, or where to find them. `records` is jobs.json, or NULL. Also deletes any output that
 * `lokt guard` saved for an older run of this user (see client/saved_stderr.h). */
void why_output_print(
	const struct mount *mount, const struct reasons *reasons, const struct records *records);

#endif

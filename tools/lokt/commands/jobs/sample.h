/* Reads the mount's status.json and jobs.json for `lokt jobs`. A child process does the reading, so that the command can
 * time out if the mount hangs. */
#ifndef TOOLS_JOBS_SAMPLE_H
#define TOOLS_JOBS_SAMPLE_H

#include <limits.h>
#include <stdbool.h>

#include "client/view/view.h"

#define SAMPLE_SAID 2048

struct sample {
	struct mount_view *status; /* status.json; owned */
	struct records *records;   /* jobs.json; owned */
	char point[PATH_MAX];      /* the mount point */
	/* True if the status and the records are up to date. False if this host is cut off from its cluster, and shows
	 * the last state that it knew. */
	bool current;
	bool refuses; /* the mount grants no locks, because it cannot write its log */
	/* The error messages that sample_take() has printed, joined into one line. */
	char said[SAMPLE_SAID];
};

/* Finds the mount, and reads its status and job records. `where` is the value of --mount. Returns false, after a message,
 * if the mount is down, stuck or loading. If the mount is only cut off from its cluster or grants no locks, it
 * prints a message and returns true. Call sample_finish() in either case. If `count` is not 0, the sample may lack what
 * does not concern `names`, which are lock names or prefixes. */
bool sample_take(struct sample *sample, const char *where, char *const names[], int count);

void sample_finish(struct sample *sample);

#endif

/* Reads the files of the board. Another process does that, since a check for trouble must not hang with its mount. */
#ifndef TOOLS_JOBS_SAMPLE_H
#define TOOLS_JOBS_SAMPLE_H

#include <limits.h>
#include <stdbool.h>

#include <cjson/cJSON.h>

#define SAMPLE_SAID 2048

struct sample {
	cJSON *status, *records; /* status.json and jobs.json; owned */
	char point[PATH_MAX];    /* where the mount is */
	/* The files are up to date. If false, this host is cut off from its cluster and shows its last state. */
	bool current;
	bool refuses;           /* the mount is current, but grants no lock */
	char said[SAMPLE_SAID]; /* the messages of sample_take(), as one line */
};

/* Finds the mount (`where`: --mount) and reads it. Returns false, after a message, if the mount is down, stuck, loading or
 * too old. It also prints a message, but returns true, if `current` is false or `refuses` is true. Call sample_finish() in
 * either case. */
bool sample_take(struct sample *sample, const char *where);

void sample_finish(struct sample *sample);

#endif

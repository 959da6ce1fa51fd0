/* Implements lokt jobs --ack, which acknowledges a job's trouble, and --forget, which ends its watch and forgets its
 * runs. */
#ifndef TOOLS_JOBS_CHANGE_H
#define TOOLS_JOBS_CHANGE_H

#include <stdbool.h>
#include <stdint.h>

struct job_change {
	bool ack;    /* true for --ack, false for --forget */
	int64_t uid; /* the user that --user names, or RECORDS_ANY_USER */
};

/* Acknowledges or forgets the jobs in `names`, and prints the result for each user's job. The names must be valid.
 * `where` is the value of --mount. Returns the exit code. */
int jobs_change(const struct job_change *change, const char *where, char *const names[], int count);

#endif

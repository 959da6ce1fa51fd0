/* lokt jobs --ack and --forget: the flags that change records. */
#ifndef TOOLS_JOBS_CHANGE_H
#define TOOLS_JOBS_CHANGE_H

#include <stdbool.h>
#include <stdint.h>

struct job_change {
	bool ack;    /* true for --ack, false for --forget */
	int64_t uid; /* the user that --user names, or RECORDS_ANY_USER */
};

/* Changes the records of `count` valid names, and says whose they were. `where` is --mount. Returns the exit code. */
int jobs_change(const struct job_change *change, const char *where, char *const names[], int count);

#endif

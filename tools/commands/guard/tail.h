/* Reads the end of a failed run's output back from guard's standard error, and keeps it: see client/kept.h. */
#ifndef TOOLS_TAIL_H
#define TOOLS_TAIL_H

#include <stdint.h>

struct duty;

/* The sizes of standard error at the grant and at the command's end. */
struct tail {
	int64_t from, to;
};

/* Returns the size of standard error, or -1 if that is no regular file. It never waits for a file system. */
int64_t tail_size(void);

/* Keeps the last lines for each name that is watched. Call it after the release. It gives up after a second, and says nothing. */
void tail_keep(const struct duty *duty, struct tail tail);

#endif

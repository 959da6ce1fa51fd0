/* Saves the last lines of a failed job's output, which it reads back from guard's standard error if that is a file.
 * client/kept.h says where they are stored. */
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

/* Saves the last lines that a failed job wrote to standard error, under each of its lock names that is watched. Call it
 * after the release. It gives up after a second, and prints nothing. */
void tail_keep(const struct duty *duty, struct tail tail);

#endif

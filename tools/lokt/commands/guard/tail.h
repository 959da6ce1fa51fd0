/* Saves the last lines of a failed job's error output. They are read back from guard's standard error, if that is a file.
 * client/saved_stderr.h says where they are stored. */
#ifndef TOOLS_TAIL_H
#define TOOLS_TAIL_H

#include <stdint.h>

struct duty;

/* The part of standard error that a job has written: the file's size when the lock was granted, and when the command
 * ended. */
struct tail {
	int64_t from, to;
};

/* Returns the size of standard error, or -1 if it is not a regular file. It does not block, even if the file system
 * hangs. */
int64_t tail_size(void);

/* Saves the last lines that a failed job wrote to standard error, once for each of the job's lock names that has a watch.
 * Call it after the release. It gives up after a second, and prints nothing. */
void tail_keep(const struct duty *duty, struct tail tail);

#endif

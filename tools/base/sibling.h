/* A process that shares the caller's memory. Its start and its end cost a fraction of those after fork(2), and unlike a
 * thread it has signals and descriptors of its own. */
#ifndef TOOLS_SIBLING_H
#define TOOLS_SIBLING_H

#include <sys/types.h>

/* Runs `run` in a new child process, which exits when that returns. It may only make system calls, since it shares the heap
 * and errno. Wait for its end before starting another. Returns its pid, or -1. */
pid_t sibling_start(int (*run)(void *data), void *data);

#endif

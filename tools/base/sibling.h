/* Starts a child process that shares the caller's memory. Such a process starts and ends much faster than one from fork(2).
 * Unlike a thread, it has its own signal handling and descriptors. */
#ifndef TOOLS_SIBLING_H
#define TOOLS_SIBLING_H

#include <sys/types.h>

/* Runs `run` in a new child process, which exits when that returns. It may only make system calls, since it shares the heap
 * and errno. Wait for its end before starting another. Returns its pid, or -1. */
pid_t sibling_start(int (*run)(void *data), void *data);

#endif

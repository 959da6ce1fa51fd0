/* Starts a child process that shares the caller's memory. Such a process starts and ends much faster than one from fork(2).
 * Unlike a thread, it has its own signal handling and descriptors. */
#ifndef TOOLS_VM_CHILD_H
#define TOOLS_VM_CHILD_H

#include <sys/types.h>

/* Calls `run` in a new child process, which exits when `run` returns. Returns the child's pid, or -1. The child shares
 * the caller's heap and errno, so `run` may only make system calls. Wait for the child's end before starting another. */
pid_t vm_child_start(int (*run)(void *data), void *data);

#endif

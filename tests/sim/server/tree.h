/* Simulates the system calls that processes make in run/ and files/, and the FUSE requests that result. Like the real
 * kernel, it locks a folder during a lookup, creation or removal, and a file during a write. */
#ifndef TESTS_SIM_TREE_H
#define TESTS_SIM_TREE_H

#include "world.h"

/* Returns true if this seed's processes make many system calls in run/ and files/. */
bool tree_is_busy(void);

/* Has `thread` begin a random system call in run/ or files/. Does nothing if the call would block on the kernel's lock of
 * the folder or file. */
void tree_act(struct process *process, struct thread *thread);

/* Has `thread` begin to read, write or sync the open file `fd`, chosen at random. Does nothing if the call would block on
 * the kernel's lock of the file. */
void tree_use(struct process *process, struct thread *thread, int fd);

/* Handles the server's reply to the FUSE request that `thread` has sent for a system call in run/ or files/. */
void tree_answered(
	struct process *process, struct thread *thread, int err, const char *data, size_t len);

#endif

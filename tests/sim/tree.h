/* Simulates the system calls that processes make in run/ and files/, and the FUSE requests that result. Like the real
 * kernel, it locks a folder during a lookup, creation or removal, and a file during a write. */
#ifndef TESTS_SIM_TREE_H
#define TESTS_SIM_TREE_H

#include "world.h"

/* Returns true if this run has many such calls. */
bool tree_is_busy(void);

/* Let a thread make a call there, by name or with this open file. They do nothing if the kernel would make the thread
 * wait for a lock. */
void tree_act(struct process *process, struct thread *thread);
void tree_use(struct process *process, struct thread *thread, int fd);

/* Handles the answer to the request that the thread waits for. */
void tree_answered(
	struct process *process, struct thread *thread, int err, const char *data, size_t len);

#endif

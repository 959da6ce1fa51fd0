/* Processes that read the tables and follow recent.txt, and the judge of what they get. Only some seeds have them. */
#ifndef TESTS_SIM_VIEWS_H
#define TESTS_SIM_VIEWS_H

#include "world.h"

/* Returns the mount options for them, each after a comma. */
const char *views_options(void);

/* Returns true if it has made the thread open, read or fstat such a file. */
bool views_act(struct process *process, struct thread *thread);

/* Returns true for an open table or recent.txt. */
bool file_is_view(const struct file *file);

/* Checks the answer to a read or an fstat of such a file. Returns false for any other call. */
bool views_answered(struct thread *thread, int err, const char *data, size_t len);

/* Lets a follower of recent.txt go on, mostly, after its last call was answered. */
void views_continue(struct process *process, struct thread *thread);

#endif

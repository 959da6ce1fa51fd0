/* Lists the children and descendants of processes. All pids are those that /proc shows. */
#ifndef TOOLS_CHILDREN_H
#define TOOLS_CHILDREN_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* A growing list of processes. Without memory it stays as it is. */
struct family {
	pid_t *all; /* owned */
	size_t count, room;
};

void family_add(struct family *family, pid_t pid);
bool family_has(const struct family *family, pid_t pid);

/* Returns the children of a process, zombies too, the eldest first. Pid 0 is the caller. The caller frees the list. */
struct family children_of(pid_t pid);

/* Adds the descendants of all processes in the list, each after its parent. */
void family_complete(struct family *family);

#endif

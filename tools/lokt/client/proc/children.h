/* Lists the children and descendants of processes. All pids are those that /proc shows. */
#ifndef TOOLS_CHILDREN_H
#define TOOLS_CHILDREN_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* A growable list of pids. If memory runs out, further pids are left out. */
struct family {
	pid_t *all; /* the pids; the list's user frees this array */
	size_t count, room;
};

void family_add(struct family *family, pid_t pid);
bool family_has(const struct family *family, pid_t pid);

/* Returns the children of the process `pid`, oldest first and including zombies. A `pid` of 0 means the calling process.
 * The caller frees family::all. */
struct family children_of(pid_t pid);

/* Appends to `family` the descendants of all processes in it. Each process comes after its parent. */
void family_complete(struct family *family);

#endif

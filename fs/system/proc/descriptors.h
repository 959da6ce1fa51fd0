/* Lists the files that a process has open on given file systems. It reads only /proc. A request to those file systems
 * could hang, since they may be dead or be this server's own mount.
 *
 * Before Linux 5.6, /proc does not show that descriptors wait in a socket. A restart of the server can then release a lock
 * whose only descriptor is on its way through a socket at that moment. */
#ifndef FS_DESCRIPTORS_H
#define FS_DESCRIPTORS_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/text.h"
#include "mount_id.h"

#define DESCRIPTOR_LINK 64 /* bytes of descriptor::link */

struct descriptor {
	char link[DESCRIPTOR_LINK]; /* "/proc/12/task/13/fd/9" */
	uint64_t inode;             /* 0 if it is unknown */
	long long mount;            /* the mount's number in the process's mountinfo */
	bool is_open;               /* false for O_PATH and for the working directory */
	char path[PATH_MAX];        /* as readlink(2) gives it; empty if it is longer */
};

struct descriptors {
	struct text found;
	size_t next;
	bool complete; /* false if the process may have further descriptors that cannot be seen */
	bool passed;   /* true if descriptors wait to be received on a socket of the process */
};

/* Lists the descriptors of all threads of a process that are on one of `mounts`. The list is incomplete if there are
 * more than `most`. A process that has ended has none. The caller frees the list with descriptors_finish(). */
struct descriptors descriptors_of(int32_t pid, const struct mounts *mounts, size_t most);

/* Reads the next descriptor from a result of descriptors_of(). Returns false at the end. */
bool descriptors_next(struct descriptors *list, struct descriptor *descriptor);

void descriptors_finish(struct descriptors *list);

/* Returns the inode that the link /proc/PID/fd/N leads to now, or 0. It can block, so call it only through
 * inspect(). */
uint64_t descriptor_inode(const char *link);

#endif

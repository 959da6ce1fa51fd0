/* Walks over the mounts that a mountinfo file lists, and finds the program that unmounts for a user. */
#ifndef FS_OS_MTAB_H
#define FS_OS_MTAB_H

#include <stdio.h>

#include "core/base/fusermount.h"
#include "core/base/linux.h"

struct mount_walk {
	FILE *table; /* NULL if it cannot be opened */
	char *line;  /* the text of `at` */
	size_t room;
	struct mount_line at;
};

/* Runs its body with `walk.at` set to each mount in `file`, which may be NULL, and closes the file. The body may return. */
#define mountinfo_each(walk, file)                                                                 \
	for (struct mount_walk walk __attribute__((cleanup(mount_walk_end))) = {.table = (file)};  \
		mount_walk_next(&walk);)

/* Does the same for the mounts that this process sees. */
#define mounts_each(walk) mountinfo_each(walk, fopen("/proc/self/mountinfo", "re"))

/* Advances mountinfo_each() to the next mount. Returns false after the last one. */
bool mount_walk_next(struct mount_walk *walk);

/* Releases what mountinfo_each() has opened, when that loop ends. */
void mount_walk_end(struct mount_walk *walk);

/* Finds the Lokt mount of the device with these numbers. Returns false if this process sees none. */
bool mtab_find_lokt(unsigned major, unsigned minor, struct mount_line *mounted);

/* Returns the fusermount3 to run, and to name in advice. */
struct fusermount fusermount_find(void);

#endif

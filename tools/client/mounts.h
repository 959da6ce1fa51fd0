/* The table of mounts in /proc/self/mountinfo. It is read without a request to any lokt mount, so none can hang the caller. */
#ifndef TOOLS_MOUNTS_H
#define TOOLS_MOUNTS_H

#include <stddef.h>

#include "core/base/linux.h"

/* The source (fsname=) of a demo's private mount. Such a mount ends with the demo, so it is used only when it is named. */
#define MOUNT_DEMO "lokt-private-demo"

/* The source of a user's own mount, as lokt mount makes it. Two mounts do not exclude each other, so where the system has
 * one for all users, even one that is down, this one is used only when it is named. */
#define MOUNT_PRIVATE "lokt-private"

/* Finds the mount that has the absolute path `path`. Bind mounts of only a part of a lokt mount are skipped. Returns true
 * if it is a lokt mount. Otherwise `mounted` describes the mount that is there; its point is "" if that is unknown. */
bool mounts_find(const char *path, struct mount_line *mounted);

/* Returns true if the lokt mount at `point` is the caller's, or serves all users. No daemon is asked. */
bool mounts_is_open(const char *point);

/* Returns true if the mount at `point` has the source MOUNT_PRIVATE. */
bool mounts_is_private(const char *point);

/* Returns true if the absolute `path` is the mount point `point`, or lies below it. */
bool mounts_is_within(const char *path, const char *point);

/* Returns true if the caller has a pid namespace of its own, or other mounts than an ancestor. */
bool mounts_in_container(void);

/* Returns true if the caller has the mounts that systemd gave its service, and no sandbox within that. */
bool mounts_in_service(void);

/* Returns true if `path` exists in another file system than Lokt's. This may ask a daemon. */
bool mounts_is_foreign(const char *path);

/* Returns true if the caller is in a container, and will not see a mount that a daemon outside makes at `point` later. */
bool mounts_miss_next(const char *point);

/* What helps then. */
#define MOUNTS_PROPAGATE                                                                           \
	"give the container the mount point's parent folder with rslave (in Kubernetes, "          \
	"mountPropagation: HostToContainer)"

/* If the absolute `path` is in a bind mount of a part of a lokt mount, rewrites it as a path in the whole mount. */
void mounts_unbind(char path[PATH_MAX]);

/* The lokt mounts that a search found. */
struct mounts {
	size_t count; /* without bind mounts of the first one */
	struct mount_line first;
	char points[512]; /* all mount points, separated by commas */
	char demos[512];  /* the same for the mounts of demos, which the other members omit */
	char passed
		[512]; /* the same for this user's private mounts, if they yield to the system's */
	char others[512]; /* the same for other users' mounts that are private, or yield too */
};

/* Searches for lokt mounts whose mount point `accept` returns true for (NULL: all). Covered mounts do not count. */
void mounts_search(struct mounts *mounts, bool (*accept)(const char *point));

/* Writes the mount point at `index` in mounts::passed, counted from 0. Returns false if there are fewer. */
bool mounts_passed(size_t index, char point[PATH_MAX]);

#endif

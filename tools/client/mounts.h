/* The table of mounts in /proc/self/mountinfo. It is read without a request to any lokt mount, so none can hang the caller. */
#ifndef TOOLS_MOUNTS_H
#define TOOLS_MOUNTS_H

#include <stddef.h>

#include "core/base/linux.h"

/* The source (fsname=) of a demo's private mount. Such a mount ends with the demo, so it is used only when it is named. */
#define MOUNT_DEMO "lokt-private-demo"

/* The source (fsname=) of a user's private mount, as lokt mount makes it. Locks on different mounts do not exclude each
 * other. So if the system has a mount for all users, even one that is down, commands use a private mount only when the user
 * names it. */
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

/* Returns true if the caller has a pid namespace of its own, or another mount namespace than one of its ancestors. */
bool mounts_in_container(void);

/* Returns true if the caller is in the mount namespace that systemd gave its service, and not in a sandbox inside that. */
bool mounts_in_service(void);

/* Returns true if `path` exists in another file system than Lokt's. This may ask a daemon. */
bool mounts_is_foreign(const char *path);

/* Returns true if the caller is in a container, and will not see a mount that a daemon outside makes at `point` later. */
bool mounts_miss_next(const char *point);

/* The advice for a container that does not see the mounts that are made outside it later; see mounts_miss_next(). */
#define MOUNTS_PROPAGATE                                                                           \
	"give the container the mount point's parent folder with rslave (in Kubernetes, "          \
	"mountPropagation: HostToContainer)"

/* If the absolute `path` is in a bind mount of a part of a lokt mount, rewrites it as a path in the whole mount. */
void mounts_unbind(char path[PATH_MAX]);

/* The lokt mounts that a search found. */
struct mounts {
	size_t count; /* the number of usable mounts, without bind mounts of `first` */
	struct mount_line first;
	char points[512]; /* the usable mounts' mount points, separated by commas */
	/* The mount points of demos' mounts, separated by commas. The other members omit these mounts. */
	char demos[512];
	/* The mount points of this user's private mounts that are passed over for the system's mount, separated by
	 * commas. */
	char passed[512];
	/* The mount points of other users' mounts that are private or are passed over for the system's, separated by
	 * commas. */
	char others[512];
};

/* Searches for lokt mounts whose mount point `accept` returns true for (NULL: all). Covered mounts do not count. */
void mounts_search(struct mounts *mounts, bool (*accept)(const char *point));

/* Iterates over this user's private mounts that are passed over for the system's mount. Writes the mount point of number
 * `index`, counted from 0. Returns false if there is no such mount. */
bool mounts_passed(size_t index, char point[PATH_MAX]);

#endif

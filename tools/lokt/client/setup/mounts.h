/* Finds lokt mounts in /proc/self/mountinfo. Reading that table sends no request to a mount, so a stuck mount cannot block
 * the caller. */
#ifndef TOOLS_MOUNTS_H
#define TOOLS_MOUNTS_H

#include <stddef.h>

#include "core/base/linux.h"

/* Fills in `mounted` with the mount that contains the absolute `path`, and returns true if that is a lokt mount. Bind mounts
 * of only a part of a lokt mount are skipped. mounted->point is "" if no mount is found. */
bool mounts_find(const char *path, struct mount_line *mounted);

/* Returns true if the lokt mount at `point` is the caller's, or serves all users. No daemon is asked. */
bool mounts_is_open(const char *point);

/* Returns true if the mount at `point` is a user's private mount from `lokt mount`, judged by its fsname. */
bool mounts_is_private(const char *point);

/* Returns true if the absolute `path` is the mount point `point`, or lies below it. */
bool mounts_is_within(const char *path, const char *point);

/* Returns true if this process seems to run in a container: it is not in the initial pid namespace, or its mount namespace
 * differs from an ancestor's. */
bool mounts_in_container(void);

/* Returns true if this process belongs to a systemd service and is still in that service's mount namespace. Returns false in
 * a sandbox that the service has started. */
bool mounts_in_service(void);

/* Returns true if `path` exists and is not on a lokt mount. This may send a request to a mount's daemon. */
bool mounts_is_foreign(const char *path);

/* Returns true if this process is in a container into which mounts do not propagate. It would then not see a new mount that
 * is made at `point` from outside. */
bool mounts_miss_next(const char *point);

/* The advice for a container that does not see the mounts that are made outside it later; see mounts_miss_next(). */
#define MOUNTS_PROPAGATE                                                                           \
	"give the container the mount point's parent folder with rslave (in Kubernetes, "          \
	"mountPropagation: HostToContainer)"

/* Rewrites the absolute `path` if it lies in a bind mount of a part of a lokt mount. The new path leads to the same file
 * through the original mount. */
void mounts_unbind(char path[PATH_MAX]);

/* The lokt mounts that mounts_search() has found. */
struct mounts {
	/* The number of mounts that a command may use by default; bind mounts of `first` do not count. */
	size_t count;
	struct mount_line first;
	/* The mount points that a command may use by default, separated by commas. */
	char points[512];
	/* The mount points that belong to `lokt demo`, separated by commas. They appear in no other member of this struct. */
	char demos[512];
	/* The mount points of this user's private mounts that commands skip because the system has a mount for all users.
	 * They are separated by commas. */
	char passed[512];
	/* The mount points of other users' mounts that commands skip, separated by commas. Commands skip those that are
	 * private, and also the rest if the system has a mount for all users. */
	char others[512];
};

/* Fills in `mounts` with the lokt mounts of this system. `accept` filters the mount points that a command may use, and NULL
 * accepts all. Mounts that are hidden under another mount are left out. */
void mounts_search(struct mounts *mounts, bool (*accept)(const char *point));

/* Lists this user's private mounts that commands skip because the system has a mount for all users. Writes the mount point
 * at position `index`, counted from 0. Returns false past the end of the list. */
bool mounts_passed(size_t index, char point[PATH_MAX]);

#endif

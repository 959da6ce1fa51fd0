/* See mounts.h. */
#include "mounts.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

#include "client/proc/process.h"
#include "fs/os/mtab.h"
#include "setup.h"

#define FUSE_MAGIC 0x65735546 /* of statfs(2); older kernel headers lack it */
#define DEVICE_TEXT 32

/* Returns true for a bind mount of only a part of a lokt mount. */
static bool is_part(const struct mount_line *mounted)
{
	return strcmp(mounted->type, MOUNT_TYPE) == 0 && strcmp(mounted->root, "/") != 0;
}

bool mounts_is_within(const char *path, const char *point)
{
	const size_t len = strcmp(point, "/") == 0 ? 0 : strlen(point);

	return strncmp(path, point, len) == 0 && (path[len] == '/' || path[len] == '\0');
}

/* Fills in `mounted` with the mount that contains `path`. Bind mounts of a part of a lokt mount count only if `parts` is
 * true. The last match in the table wins, since it hides the earlier mounts at and below its mount point. The exception is a
 * mount on /, because an initramfs mounts /proc and others before it. */
static void cover_find(const char *path, bool parts, struct mount_line *mounted)
{
	*mounted = (struct mount_line){0};
	mounts_each(walk)
		if (mounts_is_within(path, walk.at.point) && (parts || !is_part(&walk.at)) &&
			(!*mounted->point || strcmp(walk.at.point, "/") != 0))
			*mounted = walk.at;
}

bool mounts_find(const char *path, struct mount_line *mounted)
{
	cover_find(path, false, mounted);
	return strcmp(mounted->type, MOUNT_TYPE) == 0;
}

/* Writes the device of `path` as MAJOR:MINOR, as in /proc/self/mountinfo. Returns 0 or an errno. */
static int device_read(char device[DEVICE_TEXT], const char *path)
{
	struct statx st;

	if (statx(AT_FDCWD, path, AT_STATX_DONT_SYNC | AT_NO_AUTOMOUNT, 0, &st) != 0)
		return errno;
	snprintf(device, DEVICE_TEXT, "%u:%u", st.stx_dev_major, st.stx_dev_minor);
	return 0;
}

/* Returns true if the mount point no longer leads to this mount. It compares the devices, because the order of
 * /proc/self/mountinfo does not show which mount is on top after a mount has been moved. */
static bool is_covered(const struct mount_line *mounted)
{
	char device[DEVICE_TEXT];
	const int err = device_read(device, mounted->point);

	return err ? err == ENOENT || err == ENOTDIR : strcmp(device, mounted->device) != 0;
}

/* /proc/self/mountinfo does not list the path's mount in a chroot without /proc, or for a path through /proc/PID/root. Any
 * FUSE mount then counts as a lokt mount. */
bool mounts_is_foreign(const char *path)
{
	char device[DEVICE_TEXT];
	struct statfs fs;

	if (device_read(device, path) != 0)
		return false;
	mounts_each(walk)
		if (strcmp(walk.at.device, device) == 0)
			return strcmp(walk.at.type, MOUNT_TYPE) != 0;
	return statfs(path, &fs) == 0 && fs.f_type != FUSE_MAGIC;
}

/* Returns the number of a process's namespace of this kind, or 0 if the caller may not see it. */
static ino_t namespace_of(int64_t pid, const char *kind)
{
	char path[64];
	struct stat st;

	snprintf(path, sizeof(path), "/proc/%" PRId64 "/ns/%s", pid, kind);
	return stat(path, &st) == 0 ? st.st_ino : 0;
}

bool mounts_in_container(void)
{
	const int64_t self = process_self();
	const ino_t pids = namespace_of(self, "pid"), mounts = namespace_of(self, "mnt");

	for (int64_t pid = self; mounts && (pid = process_parent(pid)) > 0;) {
		const ino_t above = namespace_of(pid, "mnt");

		if (above && above != mounts)
			return true;
	}
	return pids && pids != FIRST_NAMESPACE;
}

/* systemd sets SYSTEMD_EXEC_PID to the pid of the service's process; see systemd.exec(5). A sandbox that the service starts
 * inherits the variable too, so this compares the mount namespaces. */
bool mounts_in_service(void)
{
	const char *pid = getenv("SYSTEMD_EXEC_PID");

	return pid && namespace_of(atoll(pid), "mnt") == namespace_of(process_self(), "mnt");
}

/* Checks the mount that contains the parent folder of `point`. If the container was given only the mount point as a volume,
 * that is the container's own root (an overlay), into which no mounts propagate from outside. */
bool mounts_miss_next(const char *point)
{
	struct mount_line around;
	char parent[PATH_MAX];

	snprintf(parent, sizeof(parent), "%s", point);
	if (!strrchr(parent, '/') || !mounts_in_container())
		return false;
	*strrchr(parent, '/') = '\0';
	cover_find(parent, true, &around);
	return !around.receives || strcmp(around.type, "overlay") == 0;
}

void mounts_unbind(char path[PATH_MAX])
{
	struct mount_line part;
	char whole[PATH_MAX];

	cover_find(path, true, &part);
	if (!is_part(&part))
		return;
	mounts_each(walk) {
		if (strcmp(walk.at.device, part.device) != 0 || is_part(&walk.at))
			continue;
		if (snprintf(whole, sizeof(whole), "%s%s%s", walk.at.point, part.root,
			    path + strlen(part.point)) < PATH_MAX)
			strcpy(path, whole);
		return;
	}
}

static void point_append(char *list, size_t room, const char *point)
{
	const size_t len = strlen(list);

	snprintf(list + len, room - len, "%s%s", len ? ", " : "", point);
}

bool mounts_is_open(const char *point)
{
	struct mount_line mounted;

	return mounts_find(point, &mounted) && (mounted.owner == geteuid() || mounted.allow_other);
}

bool mounts_is_private(const char *point)
{
	mounts_each(walk)
		if (strcmp(walk.at.point, point) == 0 && mount_line_is(&walk.at, MOUNT_PRIVATE))
			return true;
	return false;
}

/* Returns true for a lokt mount that root has mounted for all users. Demos and bind mounts of a part do not count. */
static bool is_roots(const struct mount_walk *walk)
{
	return strcmp(walk->at.type, MOUNT_TYPE) == 0 && walk->at.owner == 0 &&
		walk->at.allow_other && !is_part(&walk->at) &&
		!mount_line_is(&walk->at, MOUNT_DEMO);
}

/* Returns true if the system has a mount of its own, and `other` is not that mount. The system's mount is one that root has
 * mounted for all users, or has configured. A configured mount may run as any user. */
static bool yields_to_system(const struct mount_walk *other)
{
	struct setup setup;

	if (is_roots(other))
		return false;
	if (setup_find(&setup, NULL) && setup.kind <= SETUP_NOTED && setup.needs_root)
		return !other->at.allow_other || strcmp(other->at.point, setup.point) != 0;
	mounts_each(walk)
		if (is_roots(&walk) && !is_covered(&walk.at))
			return true;
	return false;
}

/* Classifies a mount for a command that was given no mount point and must choose one. struct mounts has a list for each role
 * except ROLE_NONE. */
enum role { ROLE_NONE, ROLE_OTHERS, ROLE_DEMO, ROLE_PASSED, ROLE_USABLE };

static enum role role_find(const struct mount_walk *walk)
{
	const struct mount_line *mounted = &walk->at;

	if (strcmp(mounted->type, MOUNT_TYPE) != 0 || is_part(mounted))
		return ROLE_NONE;
	const bool private = mount_line_is(&walk->at, MOUNT_PRIVATE);
	const bool demo = mount_line_is(&walk->at, MOUNT_DEMO);

	if (mounted->owner != geteuid() && private && !mounted->allow_other)
		return ROLE_OTHERS;
	if (mounted->owner != geteuid() && mounted->owner != 0 && yields_to_system(walk))
		return demo ? ROLE_NONE : ROLE_OTHERS;
	/* Check this only after the owner, because access to a mount point in another user's home may hang. */
	if (is_covered(mounted))
		return ROLE_NONE;
	if (demo)
		return ROLE_DEMO;
	return private && yields_to_system(walk) ? ROLE_PASSED : ROLE_USABLE;
}

void mounts_search(struct mounts *mounts, bool (*accept)(const char *point))
{
	*mounts = (struct mounts){0};
	mounts_each(walk) {
		const struct mount_line *next = &walk.at;

		/* Do not count the first mount twice. It may have a bind mount. The table may also change while it is read,
		 * and then list both a mount and its replacement at the same mount point. */
		if (strcmp(next->device, mounts->first.device) == 0 ||
			strcmp(next->point, mounts->first.point) == 0)
			continue;
		const enum role role = role_find(&walk);

		if (role == ROLE_OTHERS) {
			point_append(mounts->others, sizeof(mounts->others), next->point);
		} else if (role == ROLE_DEMO) {
			point_append(mounts->demos, sizeof(mounts->demos), next->point);
		} else if (role == ROLE_PASSED) {
			point_append(mounts->passed, sizeof(mounts->passed), next->point);
		} else if (role == ROLE_USABLE && (!accept || accept(next->point))) {
			if (mounts->count++ == 0)
				mounts->first = *next;
			point_append(mounts->points, sizeof(mounts->points), next->point);
		}
	}
}

bool mounts_passed(size_t index, char point[PATH_MAX])
{
	mounts_each(walk)
		if (role_find(&walk) == ROLE_PASSED && index-- == 0) {
			strcpy(point, walk.at.point);
			return true;
		}
	return false;
}

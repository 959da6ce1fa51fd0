/* See mounts.h. */
#include "mounts.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "process.h"
#include "setup.h"

#define FIRST_NAMESPACE 0xEFFFFFFC /* PROC_PID_INIT_INO: the number of the first pid namespace */

/* Whether it is a bind mount of only a part of a lokt mount. */
static bool is_part(const struct mount_line *mounted)
{
	return strcmp(mounted->type, MOUNT_TYPE) == 0 && strcmp(mounted->root, "/") != 0;
}

/* Reads the next mount, in the order of mounting. Returns false at the end. */
static bool table_next(FILE *table, struct mount_line *mounted)
{
	char *line = NULL;
	size_t room = 0;
	bool found = false;

	while (!found && table && getline(&line, &room, table) > 0)
		found = mount_line_parse(line, mounted);
	free(line);
	return found;
}

bool mounts_is_within(const char *path, const char *point)
{
	const size_t len = strcmp(point, "/") == 0 ? 0 : strlen(point);

	return strncmp(path, point, len) == 0 && (path[len] == '/' || path[len] == '\0');
}

/* A later mount covers the earlier ones at and below its mount point. The root covers none, because an initramfs mounts
 * /proc and others before it. */
static void cover_find(const char *path, bool parts, struct mount_line *mounted)
{
	FILE *table = fopen("/proc/self/mountinfo", "re");
	struct mount_line next;

	*mounted = (struct mount_line){0};
	while (table_next(table, &next))
		if (mounts_is_within(path, next.point) && (parts || !is_part(&next)) &&
			(!*mounted->point || strcmp(next.point, "/") != 0))
			*mounted = next;
	if (table)
		fclose(table);
}

bool mounts_find(const char *path, struct mount_line *mounted)
{
	cover_find(path, false, mounted);
	return strcmp(mounted->type, MOUNT_TYPE) == 0;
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

/* A volume of the mount point alone lies in the container's own root, which has nothing to receive. */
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
	struct mount_line part, next;
	char whole[PATH_MAX];
	bool found = false;
	FILE *table;

	cover_find(path, true, &part);
	if (!is_part(&part) || !(table = fopen("/proc/self/mountinfo", "re")))
		return;
	while (!found && table_next(table, &next))
		found = strcmp(next.device, part.device) == 0 && !is_part(&next);
	fclose(table);
	if (found &&
		snprintf(whole, sizeof(whole), "%s%s%s", next.point, part.root,
			path + strlen(part.point)) < PATH_MAX)
		strcpy(path, whole);
}

static void point_append(char *list, size_t room, const char *point)
{
	const size_t len = strlen(list);

	snprintf(list + len, room - len, "%s%s", len ? ", " : "", point);
}

/* The kernel escapes blanks in paths, so only the type and the source can match. */
#define SOURCE_IS(line, source) (strstr(line, " - " MOUNT_TYPE " " source " ") != NULL)

/* Returns true if root has a mount for all users, or has set one up. */
static bool system_has_mount(void)
{
	FILE *table = fopen("/proc/self/mountinfo", "re");
	struct mount_line next;
	struct setup setup;
	char *line = NULL;
	size_t room = 0;
	bool found = false;

	while (!found && table && getline(&line, &room, table) > 0)
		found = mount_line_parse(line, &next) && strcmp(next.type, MOUNT_TYPE) == 0 &&
			next.owner == 0 && next.allow_other && !is_part(&next) &&
			!SOURCE_IS(line, MOUNT_DEMO);
	free(line);
	if (table)
		fclose(table);
	return found || (setup_find(&setup, NULL) && setup.kind <= SETUP_NOTED && setup.needs_root);
}

void mounts_search(struct mounts *mounts, bool (*accept)(const char *point))
{
	FILE *table = fopen("/proc/self/mountinfo", "re");
	struct mount_line next;
	char *line = NULL;
	size_t room = 0;

	*mounts = (struct mounts){0};
	while (table && getline(&line, &room, table) > 0) {
		if (!mount_line_parse(line, &next) || strcmp(next.type, MOUNT_TYPE) != 0 ||
			is_part(&next) || strcmp(next.device, mounts->first.device) == 0)
			continue;
		const bool private = SOURCE_IS(line, MOUNT_PRIVATE) && !next.allow_other;

		if (private && next.owner != geteuid()) {
			point_append(mounts->others, sizeof(mounts->others), next.point);
		} else if (SOURCE_IS(line, MOUNT_DEMO)) {
			point_append(mounts->demos, sizeof(mounts->demos), next.point);
		} else if (private && system_has_mount()) {
			point_append(mounts->passed, sizeof(mounts->passed), next.point);
		} else if (!accept || accept(next.point)) {
			if (mounts->count++ == 0)
				mounts->first = next;
			point_append(mounts->points, sizeof(mounts->points), next.point);
		}
	}
	free(line);
	if (table)
		fclose(table);
}

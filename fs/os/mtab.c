/* See mtab.h. */
#include "mtab.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

bool mount_walk_next(struct mount_walk *walk)
{
	while (walk->table && getline(&walk->line, &walk->room, walk->table) > 0)
		if (mount_line_parse(walk->line, &walk->at))
			return true;
	return false;
}

void mount_walk_end(struct mount_walk *walk)
{
	free(walk->line);
	if (walk->table)
		fclose(walk->table);
}

bool mtab_find_lokt(unsigned major, unsigned minor, struct mount_line *mounted)
{
	char device[sizeof(mounted->device)];

	snprintf(device, sizeof(device), "%u:%u", major, minor);
	mounts_each(walk)
		if (strcmp(walk.at.device, device) == 0 && strcmp(walk.at.type, MOUNT_TYPE) == 0) {
			*mounted = walk.at;
			return true;
		}
	return false;
}

static enum fusermount_power fusermount_examine(const char *path)
{
	struct stat st;

	if (access(path, X_OK) != 0 || stat(path, &st) != 0)
		return FUSERMOUNT_ABSENT;
	return st.st_uid == 0 && (st.st_mode & S_ISUID) ? FUSERMOUNT_SETUID_ROOT : FUSERMOUNT_RUNS;
}

struct fusermount fusermount_find(void)
{
	return fusermount_choose(getenv("PATH"), fusermount_examine);
}

/* See fusermount.h. */
#include "fusermount.h"

#include <stdio.h>
#include <string.h>

#define PACKAGED "/usr/bin:/bin"

/* Returns the first copy in these folders that has at least this power. Relative folders are skipped. */
static struct fusermount copy_find(const char *folders, enum fusermount_power least,
	enum fusermount_power (*examine)(const char *path))
{
	struct fusermount copy = {0};

	while (*folders) {
		const int len = (int)strcspn(folders, ":");

		if (*folders == '/' &&
			snprintf(copy.path, PATH_MAX, "%.*s/" FUSERMOUNT, len, folders) <
				PATH_MAX &&
			(copy.power = examine(copy.path)) >= least)
			return copy;
		folders += len + (folders[len] == ':');
	}
	return (struct fusermount){0};
}

struct fusermount fusermount_choose(
	const char *folders, enum fusermount_power (*examine)(const char *path))
{
	const char *search = folders ? folders : PACKAGED;
	const struct fusermount first = copy_find(search, FUSERMOUNT_RUNS, examine);
	const struct fusermount packaged = copy_find(PACKAGED, FUSERMOUNT_RUNS, examine);
	struct fusermount chosen = copy_find(search, FUSERMOUNT_SETUID_ROOT, examine);

	if (first.power != FUSERMOUNT_SETUID_ROOT && packaged.power >= chosen.power)
		chosen = packaged;
	if (chosen.power == FUSERMOUNT_ABSENT)
		chosen = first;
	chosen.packaged = *chosen.path && strcmp(chosen.path, packaged.path) == 0;
	strcpy(chosen.command, strcmp(chosen.path, first.path) == 0 ? FUSERMOUNT : chosen.path);
	return chosen;
}

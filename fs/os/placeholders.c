/* See placeholders.h. */
#include "placeholders.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* The target of each link. Not even root can create this path. The uninstallers search for it too. */
#define PLACEHOLDER_TARGET "/proc/lokt-is-not-mounted"

/* The names of the links, which are the entries of the mount that programs write to. */
static const char *const names[] = {
	"locks", "leases", "freezes", "declared", "jobs", "run", "files", "renew"};

static bool is_placeholder(int dir, const char *name)
{
	char target[sizeof(PLACEHOLDER_TARGET) + 1] = "";

	return readlinkat(dir, name, target, sizeof(target) - 1) > 0 &&
		strcmp(target, PLACEHOLDER_TARGET) == 0;
}

bool entry_is_ordinary(int dir, const char *name)
{
	return strcmp(name, ".") != 0 && strcmp(name, "..") != 0 && !is_placeholder(dir, name);
}

/* Returns true if the mount point lies below a sticky directory, such as /tmp. */
static bool is_temporary(const char *mountpoint)
{
	char path[PATH_MAX], *slash;
	struct stat st;

	snprintf(path, sizeof(path), "%s", mountpoint);
	while ((slash = strrchr(path, '/')) && slash != path) {
		*slash = '\0';
		if (stat(path, &st) == 0 && (st.st_mode & S_ISVTX))
			return true;
	}
	return false;
}

int placeholders_make(int dir, const char *point)
{
	if (is_temporary(point))
		return 0;
	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++)
		if (symlinkat(PLACEHOLDER_TARGET, dir, names[i]) != 0 && errno != EEXIST)
			return errno;
	return 0;
}

bool placeholders_remove(const char *point)
{
	const int dir = open(point, O_PATH | O_DIRECTORY | O_CLOEXEC);
	bool removed = false;

	if (dir < 0)
		return false;
	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++)
		if (is_placeholder(dir, names[i]) && unlinkat(dir, names[i], 0) == 0)
			removed = true;
	close(dir);
	return removed;
}

/* See placeholders.h. */
#include "placeholders.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "core/base/placeholder.h"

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

bool placeholders_remove(const char *point)
{
	static const char *const names[] = {PLACEHOLDER_NAMES};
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

/* Which copy of fusermount3 is chosen, for each way in which a machine can have two. */
#include <string.h>

#include "harness/check.h"
#include "core/base/fusermount.h"

#define BREW "/brew/fusermount3"
#define SYSTEM "/usr/bin/fusermount3"

static const struct copies_row {
	const char *folders;
	enum fusermount_power brew, system;
	const char *path, *command;
} rows[] = {
	{"/brew:/usr/bin", FUSERMOUNT_ABSENT, FUSERMOUNT_SETUID_ROOT, SYSTEM, FUSERMOUNT},
	{"/brew:/usr/bin", FUSERMOUNT_RUNS, FUSERMOUNT_SETUID_ROOT, SYSTEM, SYSTEM},
	{"/brew", FUSERMOUNT_RUNS, FUSERMOUNT_SETUID_ROOT, SYSTEM, SYSTEM},
	{"/brew:/usr/bin", FUSERMOUNT_SETUID_ROOT, FUSERMOUNT_SETUID_ROOT, BREW, FUSERMOUNT},
	{"/usr/bin:/brew", FUSERMOUNT_SETUID_ROOT, FUSERMOUNT_RUNS, BREW, BREW},
	{"/brew:/usr/bin", FUSERMOUNT_RUNS, FUSERMOUNT_RUNS, SYSTEM, SYSTEM},
	{"/brew:/usr/bin", FUSERMOUNT_RUNS, FUSERMOUNT_ABSENT, BREW, FUSERMOUNT},
	{":brew:/usr/bin", FUSERMOUNT_SETUID_ROOT, FUSERMOUNT_ABSENT, "", FUSERMOUNT},
	{NULL, FUSERMOUNT_SETUID_ROOT, FUSERMOUNT_RUNS, SYSTEM, FUSERMOUNT},
};

static const struct copies_row *row;

static enum fusermount_power examine(const char *path)
{
	if (strstr(path, "brew/"))
		return row->brew;
	return strcmp(path, SYSTEM) == 0 ? row->system : FUSERMOUNT_ABSENT;
}

static void copies(void)
{
	for (row = rows; row < rows + sizeof(rows) / sizeof(*rows); row++) {
		const struct fusermount chosen = fusermount_choose(row->folders, examine);

		CHECK_STRING(chosen.path, row->path);
		CHECK_STRING(chosen.command, row->command);
		CHECK(chosen.power == examine(row->path));
		CHECK(chosen.packaged == (strcmp(row->path, SYSTEM) == 0));
	}
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a copy that can unmount is preferred", copies},
	};

	return CHECK_RUN(cases);
}

/* See named_scripts.h. */
#include "named_scripts.h"

#include <assert.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/str.h"
#include "client/setup/mounts.h"
#include "cron_paths.h"
#include "crontab.h"
#include "expression.h"

#define SCRIPT_MAX (64 << 10)

/* Returns true for a regular file that is not empty and not on a Lokt mount. The size test excludes most files of /proc,
 * such as /proc/kmsg, where a read has side effects. */
static bool is_safe_to_read(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 && S_ISREG(st.st_mode) && st.st_size > 0 &&
		mounts_is_foreign(path);
}

static bool file_matches(const char *path, const char *expression)
{
	static char text[SCRIPT_MAX + 1];
	const int fd = is_safe_to_read(path) ? open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC) : -1;

	if (fd < 0)
		return false;
	const ssize_t len = read(fd, text, SCRIPT_MAX);

	close(fd);
	if (len < 0 || memchr(text, '\0', (size_t)len))
		return false;
	text[len] = '\0';
	return expression_matches(expression, text);
}

static bool word_matches(
	const char *word, const struct cron_variables *variables, const char *expression)
{
	const char *folder = strchr(word, '/') ? "" : variables->path;

	while (*folder) {
		const int len = (int)strcspn(folder, ":");
		const char *path = cron_path_resolve(str("%.*s/%s", len, folder, word), variables);

		if (access(path, X_OK) == 0 && file_matches(path, expression))
			return true;
		folder += len + (folder[len] == ':');
	}
	return file_matches(cron_path_resolve(word, variables), expression);
}

static bool words_match(const char *text, const char *separators,
	const struct cron_variables *variables, const char *expression)
{
	assert(strlen(text) <= CRON_COMMAND_MAX);
	char *rest = strdupa(text);

	for (const char *word; (word = strsep(&rest, separators));)
		if (*word && word_matches(word, variables, expression))
			return true;
	return false;
}

bool named_scripts_match(const struct cron_line *line, const char *expression)
{
	const char *unquoted = expression_replace("['\"]", line->command, "");

	/* The second search finds a quoted path with blanks. */
	return words_match(unquoted, " \t;&|()<>`=", &line->variables, expression) ||
		words_match(line->command, "'\"", &line->variables, expression);
}

/* See shell_advice.h. */
#include "shell_advice.h"

#include <string.h>
#include <unistd.h>

#include "base/output.h"
#include "base/str.h"
#include "core/base/word.h"

/* The lock name and flags that the user gave to guard, as a NULL-terminated list. If they do not fit, the list stays empty, and
 * the advice says "lokt guard NAME" instead. */
static char *own_words[64];

void shell_advice_prepare(int argc, char **argv)
{
	size_t count = 0;

	while (count < (size_t)argc && strcmp(argv[count], "--") != 0)
		count++;
	if (count < sizeof(own_words) / sizeof(*own_words))
		memcpy(own_words, argv, count * sizeof(*argv));
}

/* Returns the user's command line up to `--`. */
static const char *head_text(void)
{
	char words[WORD_QUOTED] = "";

	if (!*own_words || !text_append_words(words, sizeof(words), own_words))
		return "lokt guard NAME";
	return str("lokt guard%s", words);
}

/* Returns true if only a shell understands this first word of a command. */
static bool needs_shell(const char *word)
{
	static const char *const builtins[] = {"cd", ".", "source", "export"};
	const size_t name = strspn(word, WORD_PLAIN);

	for (size_t i = 0; i < sizeof(builtins) / sizeof(*builtins); i++)
		if (strcmp(word, builtins[i]) == 0)
			return true;
	return name > 0 && word[name] == '=';
}

/* Returns true if the argument is a line for a shell, as opposed to a path with a blank in it. */
static bool is_shell_line(const char *text)
{
	const size_t len = strcspn(text, " \t;&|<>");
	const char *first = strndupa(text, len);

	return text[len] && access(text, F_OK) != 0 &&
		(!strchr(first, '/') || strpbrk(first, "=~$") || access(first, F_OK) == 0);
}

static bool has_pipe(const char *line)
{
	for (const char *bar = line; (bar = strchr(bar, '|')); bar += 2)
		if (bar[1] != '|')
			return true;
	return false;
}

/* Returns the advice for a shell command that was given as one argument, as in `-- "make all"`. For a pipeline it
 * suggests bash -o pipefail, because under -c only the last command would decide the exit code. */
static const char *string_advise(const char *line)
{
	char word[WORD_QUOTED] = "'THE WHOLE LINE'";

	if (strlen(line) < PATH_MAX)
		word_quote(word, line);
	if (has_pipe(line))
		return offer(
			"; a pipe needs a shell, and one that reports the failure of each of its commands:\t"
			"%s -- bash -o pipefail -c %s",
			head_text(), word);
	return offer("; to have a shell run that line, use -c instead of --:\t%s -c %s",
		head_text(), word);
}

/* Returns the advice for a command that begins with a shell builtin or an assignment. In a line such as `cd /srv &&
 * make`, guard never sees the part from && on, so the advice has a placeholder for the line. */
static const char *builtin_advise(void)
{
	return offer(
		"; it needs a shell, so give guard the whole line with -c instead of --:\t%s -c 'THE WHOLE LINE';\v"
		"-c hides failures in a pipe, so for a pipe use:\t%s -- bash -o pipefail -c 'THE WHOLE LINE';\v"
		"for a ';' or a secret, see \"LINES WITH A NOTE\" in lokt-cron(7)",
		head_text(), head_text());
}

const char *shell_advice(char *const *command)
{
	if (!command[1] && is_shell_line(command[0]))
		return string_advise(command[0]);
	return needs_shell(command[0]) ? builtin_advise() : "";
}

/* See guarded_command.h. */
#include "guarded_command.h"

#include <string.h>

#include "base/str.h"
#include "crontab.h"
#include "expression.h"

/* A single quote inside a single-quoted string. The usual '\'' has a backslash, on which cron implementations disagree. */
#define QUOTE "'\"'\"'"
#define QUOTED "'(([^']|" QUOTE ")*)'"

#define LOG_FILE "\\s*[[:alnum:]_/.~$+-]+"
#define LOG "[ \t]+(>>" LOG_FILE "\\s+2>&1|2>>" LOG_FILE ")"
#define NOT_PLAIN "|;&()<>`\\" /* a command counts as simple if it has none of these */
#define PIPEFAIL "-- " PIPEFAIL_SHELL " -o pipefail "

#define OPTIONAL_FLAG                                                                              \
	"-q|--quiet|--shared|--max-time(=|\\s+)([[:alnum:].]+|['\"][[:alnum:]. ]+['\"])"
#define KNOWN_FLAG OPTIONAL_FLAG "|--try|--close|--overdue(-after)?(=|\\s+)\\S+"

/* guarded_command_parse() rejects a longer command, which limits the work for each line. */
#define EDITED_MAX (2 * CRON_COMMAND_MAX)

static const char *shell_quote(const char *text)
{
	return str("'%s'", expression_replace("'", text, QUOTE));
}

/* Returns where a trailing redirection to a log begins, or else the command's end. guarded_command_write() puts that
 * redirection after the quoted string of -c. The log then becomes guard's standard error, so `lokt why` can show its
 * last lines. Only a simple command qualifies, since in a list or a pipeline the move would also redirect the
 * earlier commands. */
static const char *log_find(const char *command)
{
	regmatch_t log;

	if (!expression_split(LOG "$", command, &log, 1) || strstr(command + log.rm_so, "/dev/") ||
		strcspn(command, NOT_PLAIN) < (size_t)log.rm_so)
		return command + strlen(command);
	return command + log.rm_so;
}

const char *guarded_command_log(const char *command)
{
	return expression_replace("\\s+(2?>>\\s*|2>&1)", log_find(command), "");
}

const char *guarded_command_write(const struct guarded_command *guarded)
{
	const char *command = guarded->command, *log = log_find(command);
	const bool plain = expression_matches("^[[:alnum:]_/.@+-]+$", guarded->lokt);

	return str("%s guard %s --try --close %s--overdue-after %s %s-c %s%s",
		plain ? guarded->lokt : shell_quote(guarded->lokt), guarded->name,
		str_if(guarded->shared, "--shared "), guarded->time,
		str_if(strchr(command, '|'), PIPEFAIL),
		shell_quote(str("%.*s", (int)(log - command), command)), log);
}

/* If the expression matches at `*at`, this skips the match and returns its first group. Otherwise it returns NULL. */
static const char *part_take(const char **at, const char *expression)
{
	regmatch_t groups[2];

	if (!expression_split(expression, *at, groups, 2))
		return NULL;
	const char *group = expression_group(*at, groups[1]);

	*at += groups[0].rm_eo;
	return group;
}

bool guarded_command_parse(struct guarded_command *guarded, const char *text)
{
	const char *at = text;

	if (strlen(text) > EDITED_MAX ||
		!part_take(&at, "^(\\S*/\\S+|" QUOTED ")\\s+guard\\s+((" OPTIONAL_FLAG ")\\s+)*"))
		return false;
	const char *name = part_take(&at, "^([^-]\\S*)\\s+");
	const char *flags = part_take(&at, "^(((" KNOWN_FLAG ")\\s+)+)(" PIPEFAIL ")?");
	const char *head = str("%.*s", (int)(at - text), text);
	const char *inner = part_take(&at, "^-c\\s+" QUOTED);
	const char *late = part_take(&at, "^((\\s+(" OPTIONAL_FLAG "))+)");
	const char *log = part_take(&at, "^(" LOG ")?$");

	if (!name || !flags || !inner || !log || !strstr(flags, "--try") ||
		!strstr(flags, "--close"))
		return false;
	/* If the string of -c has several commands, unwrapping it would redirect only the last one to the log. */
	if (*log && strpbrk(inner, NOT_PLAIN))
		return false;
	const char *time = part_take(&flags, "^.*--overdue[a-z-]*[=[:space:]]+(\\S+)");

	guarded->name = name;
	guarded->shared = expression_matches("\\s--shared\\s", head);
	guarded->flag_is_late = late != NULL;
	guarded->time = time ? time : "";
	guarded->command = str("%s%s", expression_replace(QUOTE, inner, "'"), log);
	return true;
}

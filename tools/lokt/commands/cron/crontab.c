/* See crontab.h. */
#include "crontab.h"

#include <ctype.h>
#include <pwd.h>
#include <search.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/str.h"
#include "cron_managers.h"
#include "expression.h"
#include "job_name.h"

#define BLANKS " \t"
#define FIELDS 5

struct crontab_reader {
	/* In a system crontab, `home` is NULL until a line sets it. */
	struct cron_variables variables;
	bool system;
	struct cron_managers managers;
	void *settings; /* a tree of tsearch(3), with the current "NAME=VALUE" of each variable */
};

static const char *blanks_skip(const char *at)
{
	return at + strspn(at, BLANKS);
}

static const char *word_skip(const char *at)
{
	return blanks_skip(at + strcspn(at, BLANKS));
}

/* Returns the text up to `end`, without any of the characters in `trimmed` at its end. */
static const char *part_copy(const char *text, const char *end, const char *trimmed)
{
	while (end > text && strchr(trimmed, end[-1]))
		end--;
	return str("%.*s", (int)(end - text), text);
}

/* Returns a variable's name or value as cron reads it: the text up to `end`, without the blanks and one pair of quotes
 * around it. Like cron, it expands nothing. */
static const char *part_unquote(const char *text, const char *end)
{
	const char *part = part_copy(blanks_skip(text), end, BLANKS "\r");
	const size_t len = strlen(part);

	if (len >= 2 && strchr("'\"", *part) && part[len - 1] == *part)
		return part_copy(part + 1, part + len - 1, "");
	return part;
}

static int setting_compare(const void *a, const void *b)
{
	return strncmp(a, b, strcspn(a, "=") + 1);
}

static void digest_update(struct crontab_reader *reader, const char *setting)
{
	const char **known = memory_require(tsearch(setting, &reader->settings, setting_compare));

	if (*known != setting)
		reader->variables.digest ^= job_text_hash(*known);
	*known = setting;
	reader->variables.digest ^= job_text_hash(setting);
}

/* Parses a crontab line as NAME=VALUE, and records the variable in `reader`. Returns false if the line sets no variable. */
static bool setting_parse(struct crontab_reader *reader, struct cron_line *line)
{
	const char *text = line->head, *equals = strchr(text, '=');
	const char *name = equals ? part_unquote(text, equals) : "";

	if (!equals || !expression_matches("^[[:alnum:]_.-]+$", name))
		return false;
	const char *value = part_unquote(equals + 1, equals + strlen(equals));

	if (strcmp(name, "SHELL") == 0)
		reader->variables.shell = value;
	else if (strcmp(name, "PATH") == 0)
		reader->variables.path = value;
	else if (strcmp(name, "HOME") == 0)
		reader->variables.home = value;
	else if (strcmp(name, "LOKT_MOUNT") == 0)
		reader->variables.mount = value;
	line->setting = str("%s=%s", name, value);
	reader->variables.last = line;
	digest_update(reader, line->setting);
	return true;
}

const char *cron_variable_find(const struct cron_variables *variables, const char *name)
{
	const size_t len = strlen(name);

	for (const struct cron_line *line = variables->last; line; line = line->variables.last)
		if (strncmp(line->setting, name, len) == 0 && line->setting[len] == '=')
			return line->setting + len + 1;
	return NULL;
}

static void user_set(struct cron_line *line, const char *user)
{
	const struct passwd *account = getpwnam(user);

	line->user = user;
	if (account && !line->variables.home)
		line->variables.home = str("%s", account->pw_dir);
}

/* Splits a crontab line into its schedule and command, and stores them in `line`. Returns false if the line is not a job.
 * cronie allows a '-' before the schedule, and flags such as -n after it. */
static bool job_parse(struct cron_line *line, const char *text, bool system)
{
	const char *first = blanks_skip(text), *schedule = first + (*first == '-');
	const char *at = schedule;

	if (strspn(schedule, "0123456789*~@") == 0)
		return false;
	for (int left = *schedule == '@' ? 1 : FIELDS; left > 0; left--)
		at = word_skip(at);
	line->schedule = part_copy(schedule, at, BLANKS);
	const char *user = at;

	if (system)
		at = word_skip(at);
	while (at[0] == '-' && islower((unsigned char)at[1]) && isblank((unsigned char)at[2]))
		at = word_skip(at);
	if (!*at)
		return false;
	if (system)
		user_set(line, part_copy(user, word_skip(user), BLANKS));
	line->head = part_copy(text, at, "");
	line->command = part_copy(at, at + strlen(at), BLANKS);
	line->tail = at + strlen(line->command);
	return true;
}

static void line_parse(struct crontab_reader *reader, struct cron_line *line, const char *text)
{
	const char first = text[strspn(text, BLANKS "\r")];

	*line = (struct cron_line){.kind = CRON_OTHER,
		.head = text,
		.command = "",
		.tail = "",
		.variables = reader->variables};
	if (first == '#') {
		cron_managers_read(&reader->managers, text);
	} else if (first != '\0' && !setting_parse(reader, line)) {
		line->kind = job_parse(line, text, reader->system) ? CRON_JOB : CRON_UNREADABLE;
		line->manager = cron_managers_take(&reader->managers);
	}
	if (!line->variables.home)
		line->variables.home = "/";
}

static void setting_keep(void *setting)
{
	(void)setting; /* str.c frees it */
}

void crontab_parse(struct crontab *crontab, const char *text, const char *home)
{
	struct crontab_reader reader = {.system = !home,
		.variables = {
			.shell = "/bin/sh", .path = "/usr/bin:/bin", .home = home, .mount = ""}};

	crontab->count = 1;
	for (const char *at = text; *at; at++)
		crontab->count += *at == '\n';
	crontab->lines = memory_require(calloc(crontab->count, sizeof(*crontab->lines)));
	for (size_t i = 0; i < crontab->count; i++) {
		const char *end = strchrnul(text, '\n');

		line_parse(&reader, &crontab->lines[i], part_copy(text, end, ""));
		text = end + 1;
	}
	tdestroy(reader.settings, setting_keep);
}

void crontab_write(const struct crontab *crontab, FILE *stream)
{
	for (size_t i = 0; i < crontab->count; i++) {
		const struct cron_line *line = &crontab->lines[i];

		fprintf(stream, "%s%s%s%s", i > 0 ? "\n" : "", line->head, line->command,
			line->tail);
	}
}

void crontab_finish(struct crontab *crontab)
{
	free(crontab->lines);
}

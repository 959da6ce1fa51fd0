/* Splits a crontab into its lines, and each job's line into its schedule and command. It loses no byte. */
#ifndef TOOLS_CRONTAB_H
#define TOOLS_CRONTAB_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/* Debian's cron refuses the whole crontab if a command has about 1000 bytes. */
#define CRON_COMMAND_MAX 990

/* The variables that the crontab has set above a line. */
struct cron_variables {
	const char *shell, *path, *home; /* with cron's defaults */
	const char *mount;               /* LOKT_MOUNT, or "" */
	/* A hash of all current names and values, independent of their order. */
	uint64_t digest;
	const struct cron_line *last; /* the nearest line above that sets a variable, or NULL */
};

enum cron_line_kind {
	CRON_OTHER, /* an empty line, a comment or a variable */
	CRON_JOB,
	CRON_UNREADABLE,
};

/* A line consists of `head`, `command` and `tail`. Unless it is a job, all of it is in `head`. */
struct cron_line {
	enum cron_line_kind kind;
	const char *head;     /* the schedule, the user, cronie's flags, and their blanks */
	const char *command;  /* a caller may replace it */
	const char *tail;     /* the blanks at the end */
	const char *schedule; /* five fields, or a word such as @daily */
	const char *user;     /* of a job in a system crontab, or NULL */
	const char *setting;  /* "NAME=VALUE" if the line sets a variable */
	const char *manager;  /* the tool that writes this line, such as "Ansible", or NULL */
	struct cron_variables variables;
};

struct crontab {
	struct cron_line *lines; /* the last is empty if the text ends with a newline */
	size_t count;
};

/* Parses `text` as a crontab, and stores its lines in `crontab`. Invalid lines are kept, so it never fails. `home` is the
 * user's home directory, or NULL for a system crontab, whose jobs have a user field.
 * The strings in each line are valid until str_release(). */
void crontab_parse(struct crontab *crontab, const char *text, const char *home);

/* Returns the value that the crontab has given the variable `name`, or NULL. */
const char *cron_variable_find(const struct cron_variables *variables, const char *name);

/* Writes the crontab's lines to `stream`. The caller checks the stream for errors. */
void crontab_write(const struct crontab *crontab, FILE *stream);

/* Frees the array of lines. */
void crontab_finish(struct crontab *crontab);

#endif

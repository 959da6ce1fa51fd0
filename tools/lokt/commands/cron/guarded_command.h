/* Wraps a cron job's command in `lokt guard`, and unwraps it again. Returned strings are valid until str_release().
 *
 *	/PATH/lokt guard NAME --try --close [--shared] --overdue-after TIME [-- /bin/bash -o pipefail] -c 'COMMAND' [LOG]
 *
 * These lines stay in people's crontabs, so each later version must unwrap them. */
#ifndef TOOLS_GUARDED_COMMAND_H
#define TOOLS_GUARDED_COMMAND_H

#include <stdbool.h>

/* The shell for a command with a pipe. */
#define PIPEFAIL_SHELL "/bin/bash"

struct guarded_command {
	const char *lokt; /* the absolute path of the lokt program */
	const char *name;
	const char *time; /* the value of --overdue-after */
	bool shared;
	bool flag_is_late;   /* a flag follows the quoted command, where guard does not take it */
	const char *command; /* as the user wrote it */
};

/* Returns the `lokt guard` command line that replaces the job's command in the crontab. */
const char *guarded_command_write(const struct guarded_command *guarded);

/* Returns the log file that guarded_command_write() moves outside the quotes, as the user spelled it, or "". */
const char *guarded_command_log(const char *command);

/* Parses a command line from guarded_command_write(), and sets all members of `guarded` but `lokt`. The user may have
 * changed the name or the time, and added or removed -q, --shared or --max-time. Returns false for any other text. */
bool guarded_command_parse(struct guarded_command *guarded, const char *text);

#endif

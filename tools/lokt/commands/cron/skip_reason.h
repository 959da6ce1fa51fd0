/* The reasons to leave a crontab's line as it is, since guarding it could do harm. */
#ifndef TOOLS_SKIP_REASON_H
#define TOOLS_SKIP_REASON_H

#include <stdbool.h>

/* Suffixes for notes. A note gives a step only if that step is always safe, and otherwise names the section with its conditions. */
#define SEE_JOBS(section) "; see \"" section "\" in lokt-jobs(7)"
#define SEE_CRON(section) "; see \"" section "\" in lokt-cron(7)"
#define SEE_NOTES SEE_CRON("LINES WITH A NOTE")

struct cron_line;
struct guarded_command;
struct mount;

/* A line that may be converted. The other members are NULL until its job has a name. */
struct cron_candidate {
	const struct cron_line *line;
	const struct guarded_command *guarded;
	const struct mount *mount;
};

/* Returns a note that says why the line must stay unchanged, or NULL. Call it first with only `line` set. Call
 * it again with all members once the job has a name, to check the guarded command's length and the mount's declarations.
 * The note is valid until str_release(). */
const char *skip_reason_find(const struct cron_candidate *candidate);

/* Returns true if the command contains the word lokt, loktfs, --trouble or chat-alert.sh. */
bool command_uses_lokt(const char *command);

#endif

/* See conversion.h. */
#include "conversion.h"

#include <stdlib.h>

#include "base/output.h"
#include "base/str.h"
#include "cron_paths.h"
#include "crontab.h"
#include "expression.h"
#include "guarded_command.h"
#include "skip_reason.h"

/* Matches a command that runs `lokt mount` or loktfs, and nothing else. The program's path may be quoted. */
#define ONLY_MOUNTS "^\\s*('[^']*/|[^ \t;&|]*/)?(lokt'?\\s+mount|loktfs'?)(\\s([^;&|`(]|>&)*)?$"

/* Restores the original command of a converted crontab line. Returns a note about the line for the user, or NULL. */
static const char *line_undo(struct cron_line *line)
{
	struct guarded_command guarded;

	if (guarded_command_parse(&guarded, line->command)) {
		line->command = guarded.command;
		return offer(
			"is restored%s; if the job has run, remove its watch after you install this crontab:\t%s",
			str_if(line->manager, ", but if %s adds guard, remove it there too",
				line->manager),
			cron_forget_command(guarded.name, &line->variables));
	}
	if (cron_line_mounts_at_boot(line) && expression_matches(ONLY_MOUNTS, line->command))
		return "is unchanged: it starts the mount at boot; "
		       "remove it by hand if you no longer need Lokt";
	if (cron_line_mounts_at_boot(line))
		return "is unchanged: it uses Lokt, and also does other work; edit it by hand";
	if (line->kind != CRON_OTHER && command_uses_lokt(str("%s%s", line->head, line->command)))
		return "is unchanged: it uses Lokt in a form that lokt cron does not write; "
		       "edit it by hand, or check whether the file needs --system";
	return NULL;
}

int crontab_undo(struct crontab *crontab)
{
	const char **notes = memory_require(calloc(crontab->count, sizeof(*notes)));

	for (size_t i = 0; i < crontab->count; i++)
		notes[i] = line_undo(&crontab->lines[i]);
	crontab_write(crontab, stdout);
	const int code = output_end(CODE_OK);

	for (size_t i = 0; code == CODE_OK && i < crontab->count; i++)
		if (notes[i])
			say("line %zu %s", i + 1, notes[i]);
	free(notes);
	return code;
}

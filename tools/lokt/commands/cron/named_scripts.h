/* Searches the scripts that a cron job's command names. */
#ifndef TOOLS_NAMED_SCRIPTS_H
#define TOOLS_NAMED_SCRIPTS_H

#include <stdbool.h>

struct cron_line;

/* Returns true if the line's command names a regular text file whose first 64 KiB match `expression`; see expression.h.
 * Relative names are looked up in the crontab's PATH and HOME. Files of a Lokt mount are skipped, since an open can take a
 * lock. */
bool named_scripts_match(const struct cron_line *line, const char *expression);

#endif

/* Guards the jobs of a crontab, or undoes that. Both functions print the crontab, and then their notes to standard error.
 * They return an exit code. */
#ifndef TOOLS_CONVERSION_H
#define TOOLS_CONVERSION_H

struct crontab;

/* Prints the crontab with its jobs guarded. `lokt` is the result of cron_lokt_path(). It prints the crontab unchanged, and
 * fails, if `lokt` is NULL or the jobs would find no mount. */
int crontab_convert(struct crontab *crontab, const char *lokt);

/* Prints the crontab with the original command in each converted line. It needs no mount. */
int crontab_undo(struct crontab *crontab);

#endif

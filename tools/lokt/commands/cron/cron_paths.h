/* Finds lokt, files and the mount as a cron job would. Such a job has none of the caller's variables. */
#ifndef TOOLS_CRON_PATHS_H
#define TOOLS_CRON_PATHS_H

#include <stdbool.h>

struct cron_line;
struct cron_variables;
struct crontab;
struct mount;

/* Returns the absolute path by which this program was started. Links stay unresolved, since an upgrade may change their target.
 * Returns NULL, after a message, if a crontab cannot have that path. */
const char *cron_lokt_path(void);

/* Returns the absolute path that a word of a job's command means. It expands a leading ~, $HOME or variable of the crontab,
 * and leaves other variables in place. A relative path starts at HOME, where cron starts the job. */
const char *cron_path_resolve(const char *word, const struct cron_variables *variables);

/* Returns the crontab's LOKT_MOUNT as an absolute path, or "". */
const char *cron_mount_named(const struct cron_variables *variables);

/* Returns the command that removes the watch of the job `name`, in the mount of a job with these variables. */
const char *cron_forget_command(const char *name, const struct cron_variables *variables);

/* Returns the mount of a job with these variables, which lasts until the program ends. Returns NULL, after a message, if the job
 * would find none or several. */
const struct mount *cron_mount_find(const struct cron_variables *variables);

/* Returns true if the line is an @reboot entry that starts a mount. */
bool cron_line_mounts_at_boot(const struct cron_line *line);

/* Warns of each mount that cron_mount_find() has returned, if it will not survive a reboot. */
void cron_mounts_warn(const struct crontab *crontab);

#endif

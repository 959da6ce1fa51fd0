/* Checks the jobs of a system crontab, which run as different users. */
#ifndef TOOLS_CRON_ACCOUNT_H
#define TOOLS_CRON_ACCOUNT_H

struct cron_candidate;

/* Returns the file or directory through which a user other than root could replace the program at the absolute `path`, or
 * NULL if there is none. The result is valid until str_release(). */
const char *replaceable_part_find(const char *path);

/* Like skip_reason_find(), but checks a line that has a user field with that user's permissions, which needs root. The result
 * is valid until str_release(). */
const char *skip_reason_find_as_user(const struct cron_candidate *candidate);

#endif

/* Recognizes the comments with which tools such as Ansible and whenever mark the crontab lines that they rewrite. */
#ifndef TOOLS_CRON_MANAGERS_H
#define TOOLS_CRON_MANAGERS_H

struct cron_marker;

/* The markers that apply at one place in a crontab. All are NULL at its top. */
struct cron_managers {
	const struct cron_marker *job, *block, *file;
};

/* Updates `managers` for the crontab's next line, which is a comment. */
void cron_managers_read(struct cron_managers *managers, const char *comment);

/* Updates `managers` for the crontab's next line, which is a job. Returns the name of the tool that writes this job, as a
 * static string, or NULL. */
const char *cron_managers_take(struct cron_managers *managers);

#endif

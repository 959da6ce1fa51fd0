/* Checks the lines that are converted already, above all that their --overdue-after still fits their schedules. */
#ifndef TOOLS_WATCH_REVIEW_H
#define TOOLS_WATCH_REVIEW_H

struct crontab;

/* Prints a note for each converted job whose time is too short or far too long. Lines with the same lock name are one job, and
 * their largest time counts. Also warns of a line that has a flag after its command, or that kills its previous run. */
void watches_review(const struct crontab *crontab);

#endif

/* Asks a restarted daemon about the holds of its earlier mount. The hold of a job that has ended stays for a while, since the
 * daemon first searches the processes for its descriptor, and waits for the job's exit code. */
#ifndef TOOLS_VACANCY_H
#define TOOLS_VACANCY_H

#include "client/view/view.h"

struct mount;

/* Waits until a restarted daemon has dropped the holds of jobs that have already ended. It checks the lock `name`, or all
 * locks if `name` is NULL. Call it before deriving an exit code from a lock's holders. It reports no errors, since the caller
 * reads the status afterwards. */
void vacancies_await(const struct mount *mount, const char *name);

/* If `holder`, from a status, is an orphan without `kept_by`, returns the pid of the process that may have its descriptor.
 * Returns 0 if there is none, or a negative errno of SUSPECT_IOCTL. */
int orphan_suspect_ask(const struct mount *mount, const struct party *holder);

#endif

/* Waits until a restarted daemon has dropped its vacant holds, which are the holds of jobs that ended while it was down. The
 * daemon keeps such a hold for about a second, since the job's exit code may still be reported. */
#ifndef TOOLS_VACANCY_H
#define TOOLS_VACANCY_H

struct mount;

/* Waits until a restarted daemon has dropped the holds of jobs that have already ended. It gives up after 2 s, plus the time
 * that the daemon's replies take. It checks the lock `name`, or all locks if `name` is NULL. Call it before deriving an exit
 * code from a lock's holders. It reports no errors, since the caller reads the status afterwards. */
void vacancies_await(const struct mount *mount, const char *name);

#endif

/* A new daemon keeps the hold of a job that has ended meanwhile for up to a second, since its outcome may still arrive. The
 * status shows such a vacant hold as an orphan. */
#ifndef TOOLS_VACANCY_H
#define TOOLS_VACANCY_H

struct mount;

/* Waits briefly until a restarted daemon has dropped the holds of jobs that have already ended, at `name` or with NULL at
 * all names. Call this before the holders decide an exit code. It reports no errors; the caller's own read of the status
 * does that. */
void vacancies_await(const struct mount *mount, const char *name);

#endif

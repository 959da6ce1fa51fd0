/* A new daemon keeps the hold of a job that has ended meanwhile for up to a second, since its outcome may still arrive. The
 * status shows such a vacant hold as an orphan. */
#ifndef TOOLS_VACANCY_H
#define TOOLS_VACANCY_H

struct mount;

/* Waits until one name, or the mount (NULL), has no vacant hold. Call this before the holders decide an exit code. It leaves
 * any error for the caller's own read of the status. */
void vacancies_await(const struct mount *mount, const char *name);

#endif

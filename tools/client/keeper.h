/* The processes that keep a hold which its opener has no more: a daemon that is started under a lock inherits the
 * descriptor, and the lock with it. */
#ifndef TOOLS_KEEPER_H
#define TOOLS_KEEPER_H

#include <stdint.h>

#include <cjson/cJSON.h>

struct mount;

/* Looks for them in /proc, as far as that shows them to the caller. Each holder in `status` (of one lock, or of all)
 * whose opener has ended or closed it gets a member "keepers": the ids of the processes that were found, the eldest
 * first. The holders of one lock share these arrays, so do not change or detach them. The mount is asked nothing. */
void keepers_find(const struct mount *mount, cJSON *status);

/* The first of them; 0: nobody is seen, or the opener still has the hold. */
int64_t keeper_first(const cJSON *holder);

/* Returns the process of this host that has a hold or waits now. Returns 0 if it is on another host, has ended or is hidden.
 * A lease has a process only while a guard --grace keeps it. */
int64_t keeper_local(const cJSON *item);

/* Returns an array of the visible processes that opened a file of the mount by this path; the caller deletes it. /proc
 * does not show which of them has the lock. */
cJSON *openers_find(const struct mount *mount, const char *path);

/* Adds "keepers" to the "holder" of a flock whose process has ended, from the file's "open_by". It adds none if the file
 * was also opened by a process that neither holds nor waits, because that cannot be told from a keeper. */
void keepers_find_flock(cJSON *status);

#endif

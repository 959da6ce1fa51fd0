/* Finds keepers: the processes that keep a hold alive after the process that opened the lock has closed it or ended. For
 * example, a daemon that is started under a lock inherits the descriptor, and the lock with it. */
#ifndef TOOLS_KEEPER_H
#define TOOLS_KEEPER_H

#include <stdint.h>

#include <cjson/cJSON.h>

struct mount;

/* Searches /proc for the processes that have inherited a hold, as far as the caller can see them. `status` is that of one
 * lock or of all. Each holder whose opener has ended or closed the descriptor gets a member "keepers" with their pids, the
 * oldest first. The holders of one lock share these arrays, so do not change or detach them. No request goes to the
 * mount. */
void keepers_find(const struct mount *mount, cJSON *status);

/* Returns the pid of the oldest process that has inherited this hold, from the "keepers" that keepers_find() has added.
 * Returns 0 if no such process is visible, or the opener still has the hold. */
int64_t keeper_first(const cJSON *holder);

/* Returns the process of this host that has a hold or waits now. Returns 0 if it is on another host, has ended or is hidden.
 * A lease has a process only while a guard --grace keeps it. */
int64_t keeper_local(const cJSON *item);

/* Returns an array of the visible processes that opened a file of the mount by this path; the caller deletes it. /proc
 * does not show which of them has the lock. */
cJSON *openers_find(const struct mount *mount, const char *path);

/* For a flock whose locking process has ended, adds the processes that inherited the lock to the status's "holder", as
 * "keepers". They come from the file's "open_by". Adds nothing if a process that neither holds nor waits has also opened
 * the file, because that process cannot be told from a keeper. */
void keepers_find_flock(cJSON *status);

#endif

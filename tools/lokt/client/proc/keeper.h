/* Finds keepers: the processes that keep a hold alive after the process that opened the lock has closed it or ended. For
 * example, a daemon that is started under a lock inherits the descriptor, and the lock with it. */
#ifndef TOOLS_KEEPER_H
#define TOOLS_KEEPER_H

#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

/* Searches /proc for the processes that have inherited a hold, and adds their pids to the holder as the array "keepers",
 * oldest first. This applies to each holder in `status` whose original process has ended or closed the descriptor. `status`
 * may cover one lock or all. The holders of one lock share these arrays, so do not change or detach them. `root` is the mount
 * point, but no request goes to the mount. Returns true if one of the arrays is empty, because no such process is visible. */
bool keepers_find(const char *root, cJSON *status);

/* Removes the empty arrays that keepers_find() has added to `status`. */
void keepers_drop_unseen(cJSON *status);

/* Returns the pid of the oldest process that has inherited this hold. Call keepers_find() first. Returns 0 if no such
 * process is visible, or if the process that took the lock still has it. */
int64_t keeper_first(const cJSON *holder);

/* Returns the pid of the local process behind the holder or waiter `item`. Returns 0 if the process is on another host, has
 * ended or is hidden. Also returns 0 for a granted lease, unless a running `lokt guard --grace` has taken the lease. */
int64_t keeper_local(const cJSON *item);

/* Returns a JSON array with the pids of the other visible processes that have the file `path` of the mount at `root` open.
 * The caller deletes it. /proc does not show which of them has the lock. */
cJSON *openers_find(const char *root, const char *path);

/* Finds the processes that have inherited a flock(2) lock from a process that has ended, and adds their pids to the status's
 * "holder" as "keepers". Adds nothing if an unrelated process has also opened the file, because that process would look like
 * one of them. */
void keepers_find_flock(cJSON *status);

#endif

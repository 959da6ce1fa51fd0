/* Describes what blocks a request for a lock. The returned strings last until str_release(), and are "" if nothing blocks
 * it. */
#ifndef TOOLS_OBSTACLE_H
#define TOOLS_OBSTACLE_H

#include "client/view/view.h"
#include "frozen.h"
#include "party.h"

struct request;

/* Describes who holds the lock in `status`: "held by ada (…)", with "and 2 more" if there are several holders. If the lock
 * is free but has waiters, it names the first waiter instead. */
const char *obstacle_text(const struct lock_view *status);

/* Prints a line for each deleted file that had this lock's path and is still locked. `status` is from target_status(). */
void removed_print(const struct lock_view *status, const char *indent);

/* Prints a line for each process in a list of those that lost the lock when this host's session ended, and has not unlocked it yet. */
void lost_print(const struct party *first, const char *indent);

/* Describes the cycle of waits in an event that denies a request as a deadlock: "pid 12 waits for a, pid 17 waits for b". `event` may be NULL. */
const char *cycle_text(const struct event *event);

/* Explains why `request` failed with the errno `err`, in words that follow "NAME is", such as "held by ada (…)". `status` is
 * the lock's status after named_note(). */
const char *reason_text(const struct lock_view *status, const struct request *request, int err);

#endif

/* Advises a user whose `lokt unlock` cannot do what the user probably meant. */
#ifndef TOOLS_UNLOCKING_H
#define TOOLS_UNLOCKING_H

#include <stdbool.h>

#include "client/view/view.h"

struct mount;

/* Returns how the caller can end the hold on a lock, if the caller has no lease on it. `label` is the caller's owner label, or "".
 * The result lasts until str_release(). */
const char *release_advice(
	const struct mount *mount, const struct lock_view *status, const char *label);

/* Says that the jobs with this label only wait for the lock, and how to cancel them. Returns false if no waiter has the label,
 * or if a holder has it too. */
bool waiters_say(const struct mount *mount, const struct lock_view *status, const char *label);

/* Says that the job of a broken hold may keep running. Call it if no guard was seen that kills the job. */
void survivor_say(const char *name, const struct party *holder);

#endif

/* Computes when a job in a cooldown can run again. The answer depends on the request, since --retry allows an earlier run
 * after a failure. */
#ifndef TOOLS_COOLDOWN_H
#define TOOLS_COOLDOWN_H

#include <stdbool.h>
#include <stdint.h>

#include "client/view/view.h"

struct mount;
struct request;

/* Notes in a lock's cooldown the time until it lets `request` run. If `request` is NULL, that is the shortest such time among
 * the waiters with --retry, and is left out if there are none. This reads the mount only if --retry may shorten the cooldown. */
void next_run_note(
	const struct mount *mount, struct lock_view *lock, const struct request *request);

/* Does the same for the waiters of all locks. */
void next_runs_note(struct mount_view *status);

/* Returns the time until a job in a cooldown may run again. That is what next_run_note() has noted, or
 * else the time until the cooldown ends. Returns -1 if `cooldown` is NULL. */
int64_t cooldown_next_ms(const struct cooldown_view *cooldown);

/* Returns true if --retry may shorten this cooldown, because the run that started it has failed or has not succeeded yet. */
bool cooldown_allows_retry(const struct cooldown_view *cooldown);

/* Describes a cooldown from a lock's status: "in a cooldown (last run by ada 12 s ago, exited with 0, next run in 48 s)".
 * Calling next_run_note() first is optional. The result lasts until str_release(). */
const char *cooldown_text(const struct cooldown_view *cooldown);

#endif

/* Implements cooldowns. After a grant with `every=TIME`, no other request with `every` gets the same names for that
 * time. A cooldown survives the end of the hold, and a reboot. It runs on CLOCK_BOOTTIME, and counts towards its user's
 * limit on leases.
 *
 * A retry is a request with the option `retry`. It is granted during a cooldown if the last run has failed, and then
 * becomes the last run (cooldown::run). The cooldown is otherwise unchanged. */
#ifndef CORE_COOLDOWN_H
#define CORE_COOLDOWN_H

#include "core/state/event.h"

struct claim;
struct cooldown;
struct engine;

/* Starts the cooldown for a waiter with `every=` that is about to get its lock. Does nothing if the lock already has a
 * cooldown, which means that the waiter is a retry. Returns false, with nothing changed, if there is no memory. */
bool cooldown_begin(struct engine *engine, const struct claim *claim);

/* Copies the cooldown's end time and attempt number into `record`, the log record of a grant with `every=`. If the grant
 * retries a failed run, also notes the grant as the cooldown's last run. */
void cooldown_granted(struct engine *engine, struct cooldown *cooldown, struct record *record);

/* `record` is the log record of a grant that retries a failed run during a cooldown. retry_apply() notes that grant as
 * the cooldown's last run. retry_undo() restores the previous last run. */
void retry_apply(struct engine *engine, struct cooldown *cooldown, const struct record *record);
void retry_undo(struct engine *engine, const struct record *record);

/* Updates claim::ripe, which says whether the retry of a waiter with `retry=TIME` is due. It is due if a cooldown has
 * exactly the waiter's names, and the last run began at least TIME ago. Also sets the waiter's timer to that moment or
 * to its timeout, whichever comes next. */
void retry_await(struct engine *engine, struct claim *claim);

/* Returns the cooldown on the first name in `names`, which are joined by '+'. Returns NULL if that name has none. */
struct cooldown *cooldown_on(const struct engine *engine, const char *names);

/* Stores the exit code or signal `outcome` in the cooldown of the hold's lock, if `hold` is that cooldown's last run. */
void cooldown_conclude(const struct claim *hold, uint32_t outcome);

/* Returns the cooldown on `names` if the grant with this token started it. Otherwise returns NULL. */
struct cooldown *cooldown_find(const struct engine *engine, const char *names, uint64_t token);

/* Both end a cooldown and free it. cooldown_end() also adds a log record to `fx`, while cooldown_destroy() logs nothing. */
void cooldown_end(struct engine *engine, struct cooldown *cooldown, struct effects *fx);
void cooldown_destroy(struct engine *engine, struct cooldown *cooldown);

/* Applies an EVENT_COOLDOWN_BREAK: ends a cooldown early, if the requesting user has the right to. */
void cooldown_break(struct engine *engine, const struct event *event, struct effects *fx);

/* Writes all cooldowns into a checkpoint, as the JSON array "cooldowns". Writes nothing if there are none. */
void cooldowns_write(const struct engine *engine, struct text *text);

/* Recreates a cooldown from `record`, which is a logged grant or a cooldown saved in a checkpoint. Returns OK, or
 * ERR_NO_MEMORY or ERR_CORRUPT with nothing changed. */
int cooldown_restore(struct engine *engine, const struct record *record);

/* Recomputes each cooldown's timer from its end on the wall clock. Call this after a reboot, which resets
 * CLOCK_BOOTTIME. */
void cooldowns_by_wall(struct engine *engine);

/* Shortens cooldowns by `lost_ns`, a time that has passed while the engine's clock stood still. Affects only cooldowns
 * whose token is below `token`. Returns true if any was shortened. */
bool cooldowns_credit(struct engine *engine, uint64_t token, uint64_t lost_ns);

#endif

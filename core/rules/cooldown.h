/* Cooldowns: after a grant with `every=TIME`, no other request with `every` gets the same names for that time. A cooldown
 * outlives its hold and a reboot. It counts as a lease of its user, and runs on CLOCK_BOOTTIME.
 *
 * A request with `retry` is granted during a cooldown if the cooldown's last run has failed. Such a grant replaces
 * cooldown::run, and changes nothing else in the cooldown. */
#ifndef CORE_COOLDOWN_H
#define CORE_COOLDOWN_H

#include "core/state/event.h"

struct claim;
struct cooldown;
struct engine;

/* Begins the cooldown of the grant that a waiting claim is about to get, unless that is a retry. Returns false, with nothing
 * changed, if there is no memory. */
bool cooldown_begin(struct engine *engine, const struct claim *claim);

/* Adds the cooldown of a grant with `every` to its record. A retry becomes the last run. */
void cooldown_granted(struct engine *engine, struct cooldown *cooldown, struct record *record);

/* Makes the retry in the record of a grant the last run of its cooldown, and takes that back. */
void retry_apply(struct engine *engine, struct cooldown *cooldown, const struct record *record);
void retry_undo(struct engine *engine, const struct record *record);

/* Sets claim::ripe of a waiter with `retry`: the cooldown has exactly its names, and the last run began long enough ago.
 * Sets its timer to the moment when that becomes true, or else to its timeout. */
void retry_await(struct engine *engine, struct claim *claim);

/* Returns the cooldown on the first of these names, or NULL. */
struct cooldown *cooldown_on(const struct engine *engine, const char *names);

/* Notes the outcome of a hold in the cooldown whose last run it is, if any. */
void cooldown_conclude(const struct claim *hold, uint32_t outcome);

/* Returns the cooldown that the grant with this token began on these names, or NULL. */
struct cooldown *cooldown_find(const struct engine *engine, const char *names, uint64_t token);

/* Ends a cooldown with a line in the log, and without one. */
void cooldown_end(struct engine *engine, struct cooldown *cooldown, struct effects *fx);
void cooldown_destroy(struct engine *engine, struct cooldown *cooldown);

/* Applies an EVENT_COOLDOWN_BREAK. */
void cooldown_break(struct engine *engine, const struct event *event, struct effects *fx);

/* Writes the array "cooldowns" of a checkpoint, or nothing if there are none. */
void cooldowns_write(const struct engine *engine, struct text *text);

/* Creates a cooldown from the line of its grant or from a part of a checkpoint. Returns OK. Otherwise nothing has changed,
 * and it returns ERR_NO_MEMORY or ERR_CORRUPT. */
int cooldown_restore(struct engine *engine, const struct record *record);

/* Moves the end of every cooldown to its time on the wall clock, since another boot has begun. */
void cooldowns_by_wall(struct engine *engine);

/* Brings the cooldowns of the grants below `token` nearer to their end, by time that has passed while the engine's clock stood
 * still. Returns false if there are none. */
bool cooldowns_credit(struct engine *engine, uint64_t token, uint64_t lost_ns);

#endif

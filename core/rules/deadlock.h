/* Deadlocks: whether somebody who waits waits for himself. */
#ifndef CORE_DEADLOCK_H
#define CORE_DEADLOCK_H

#include <stddef.h>

#include "core/state/event.h"

struct claim;
struct engine;

/* What a waiter's process has was looked at: sends the waiter away if it waits for itself. */
void deadlock_suspect(struct engine *engine, const struct event *event, struct effects *fx);

/* Call it when a waiter has passed others, since that may have closed a cycle. The waiters that hold something are then suspected
 * again, at most once in `deadlock_ms`. Their next look could otherwise be an hour away. */
void deadlock_passed(struct engine *engine, const struct claim *claim);

/* Compares the owners of two claims of one host, by their ids. Only claims of fcntl(2) have one. Both claims must exist. */
enum owners { OWNERS_UNKNOWN, OWNERS_SAME, OWNERS_DIFFER };
enum owners deadlock_owners(const struct engine *engine, uint64_t first, uint64_t second);

/* Returns how many claims all checks for deadlocks have visited, as a measure of their cost. */
uint64_t deadlock_steps(const struct engine *engine);

/* When somebody who waits is next to be suspected, CLOCK_MONOTONIC; NEVER. */
uint64_t suspicion_next(const struct engine *engine);

/* Suspects all waiters whose time has come: engine_suspect() gives them. This changes nothing that hosts share. */
void suspicions_raise(struct engine *engine, uint64_t now_ns);

/* Never suspects this waiter again. It must exist. */
void suspicion_end(struct engine *engine, uint64_t id);

/* Returns true if an EVENT_SUSPECT about an existing waiter changes nothing that hosts share. It then needs no step. */
bool suspect_is_harmless(struct engine *engine, const struct event *event);

/* Save the holds that the processes of waiters have, see PART_KEPT, and restore one part. Restoring returns OK,
 * ERR_CORRUPT or ERR_NO_MEMORY. */
void kept_write(const struct engine *engine, struct text *text);
int kept_restore(struct engine *engine, const struct record *part);

#endif

/* Describes a pool with named slots, or one of its slots, in words. The argument `status` is that of one lock.
 * The returned strings last until str_release(). */
#ifndef TOOLS_NAMED_H
#define TOOLS_NAMED_H

#include <stdbool.h>
#include <stdint.h>

#include "client/view/view.h"

struct mount;
struct request;

/* The numbers of a pool's slots. */
struct slot_counts {
	int all; /* with the retired slots that are still held */
	int held, in_service;
	int free; /* in service, and not held */
	int left; /* of the free slots, those that the waiters leave for a new request */
};

/* Returns true if a lock is such a pool. `status` may be NULL. */
bool named_is_pool(const struct lock_view *status);

/* Counts the slots of a pool. All numbers are 0 for another lock. */
struct slot_counts named_count(const struct lock_view *status);

/* Notes in a status what the functions below need from other locks. A slot gets lock_view::pool, and the pool's freezes,
 * since they stop its requests too. A waiter of the pool gets party::frozen. `status` may be NULL. */
void named_note(const struct mount *mount, struct lock_view *status);

/* Returns the status of the pool that a lock is, or is a slot of. Returns NULL for another lock. */
const struct lock_view *named_pool(const struct lock_view *status);

/* Returns true if a new request for a pool or a slot would be granted at once. */
bool named_is_free(const struct lock_view *status);

/* Says whether a pool has a slot for a new request, in words that follow "NAME is". For a slot it returns "", unless it is not
 * declared or is kept for a waiter of the pool. */
const char *named_state_text(const struct lock_view *status);

/* Does what reason_text() does, for what only a pool or a slot can have in the way. Returns "" if there is no such thing. */
const char *named_reason_text(
	const struct lock_view *status, const struct request *request, int err);

/* Returns the names of the slots that a holder has in `pool`, or that a waiter asks for: "usb0,usb1". */
const char *named_slots_text(const struct party *item, const char *pool);

/* Returns a name by which commands can tell a hold from others of its label: its first slot in the pool `name`, or else `name`. */
const char *named_hold_name(const struct party *holder, const char *name);

/* Returns how many slots in service a holder has of a pool. */
int named_slots_used(const struct lock_view *pool, const struct party *holder);

/* Returns the command that declares `slot` with the rights of a pool. */
const char *named_declare_command(const struct lock_view *pool, const char *slot);

/* Prints a line for each slot of a lock's pool, with who has it and why it is out of service. */
void named_print(const struct lock_view *status, const char *indent);

#endif

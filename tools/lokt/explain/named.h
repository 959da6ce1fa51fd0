/* Describes a pool with named slots, or one of its slots, in words. The argument `status` is that of one lock, and may be NULL.
 * The returned strings last until str_release(). */
#ifndef TOOLS_NAMED_H
#define TOOLS_NAMED_H

#include <stdbool.h>
#include <stdint.h>

#include <cjson/cJSON.h>

struct mount;
struct request;

/* The numbers of a pool's slots. */
struct slot_counts {
	int all; /* with the retired slots that are still held */
	int held, in_service;
	int free; /* in service, and not held */
	int left; /* of the free slots, those that the waiters leave for a new request */
};

/* Returns true if a lock is such a pool. */
bool named_is_pool(const cJSON *status);

/* Counts the slots of a pool. All numbers are 0 for another lock. */
struct slot_counts named_count(const cJSON *status);

/* Adds to a status what the functions below need from other locks. A slot gets its pool's status as "pool", and the pool's freezes,
 * since they stop its requests too. A waiter of the pool gets "frozen" if another of its locks is. */
void named_note(const struct mount *mount, cJSON *status);

/* Removes the members that named_note() has added for its own use. The freezes stay. */
void named_unnote(cJSON *status);

/* Returns the status of the pool that a lock is, or is a slot of. Returns NULL for another lock. */
const cJSON *named_pool(const cJSON *status);

/* Returns true if a new request for a pool or a slot would be granted at once. */
bool named_is_free(const cJSON *status);

/* Says whether a pool has a slot for a new request, in words that follow "NAME is". For a slot it returns "", unless it is not
 * declared or is kept for a waiter of the pool. */
const char *named_state_text(const cJSON *status);

/* Does what reason_text() does, for what only a pool or a slot can have in the way. Returns "" if there is no such thing. */
const char *named_reason_text(const cJSON *status, const struct request *request, int err);

/* Returns the names of the slots that a holder has in `pool`, or that a waiter asks for: "usb0,usb1". */
const char *named_slots_text(const cJSON *item, const char *pool);

/* Returns a name by which commands can tell a hold from others of its label: its first slot in the pool `name`, or else `name`. */
const char *named_hold_name(const cJSON *holder, const char *name);

/* Returns how many slots in service a holder has of a pool. */
int named_slots_used(const cJSON *pool, const cJSON *holder);

/* Returns the command that declares `slot` with the rights of a pool. */
const char *named_declare_command(const cJSON *pool, const char *slot);

/* Prints a line for each slot of a lock's pool, with who has it and why it is out of service. */
void named_print(const cJSON *status, const char *indent);

#endif

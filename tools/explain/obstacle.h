/* Words for the holders, waiters, freezes and cooldowns that are in the way of a request. */
#ifndef TOOLS_OBSTACLE_H
#define TOOLS_OBSTACLE_H

#include <stdbool.h>
#include <stddef.h>

#include <cjson/cJSON.h>

#include "client/hold.h"

struct request;

#define REFUSAL_TEXT 512 /* room for what the functions below write */

/* "held by ada (pid 4123, 41 s, expires in 19 s)" of a holder as status/<name>.json has it. */
void holder_spell(char out[REFUSAL_TEXT], const cJSON *holder);

/* How another process than the opener came to have a hold: "inherited from pid 12, which has ended", or of an
 * orphan "from a mount that is gone, process 77 still has it"; "" while the opener has it. */
void keeper_spell(char out[REFUSAL_TEXT], const cJSON *holder);

/* The same of a lock: "… and 2 more" when it has several holders, and of one that is free but
 * waited for, who goes first. False if there is neither. */
bool obstacle_spell(char out[REFUSAL_TEXT], const cJSON *status);

/* Returns how many waiters go before a newcomer, and the first of them if `first` is not NULL. Those that wait out a
 * cooldown do not. */
int waiters_ahead(const cJSON *status, const cJSON **first);

/* Returns how many wait for a lock of status.json. A group counts at its first name only, so that a sum counts each job once. */
size_t waiters_once(const cJSON *lock);

/* Returns true for a lease that is granted. It has no process, unlike one that waits. */
bool holder_is_lease(const cJSON *item);

/* Appends the terms of a waiter, each after a comma unless it comes first: "for a lease", "takes 2 slots",
 * "every 4 min", "retry 1 min", "latest", "byte 7". */
void terms_append(char *out, size_t room, const cJSON *waiter);

/* Appends the numbers of an item's slots at `name`, or at all its names (NULL), with ranges: "0,1" or "0-5,7". Returns how many
 * there are. */
size_t slots_append(char *out, size_t room, const cJSON *item, const char *name);

/* Writes "slot 3", "slots 0-5,7", or "200 slots" if they have no numbers. Returns false if it has written "". */
bool slots_spell(char out[SLOTS_TEXT], const cJSON *item);

/* Appends `before` and "exited with 3" or "killed by signal 9", if an event or a cooldown says how its job ended. */
void outcome_append(char *out, size_t room, const char *before, const cJSON *item);

/* Appends `before` and `reason "TEXT"`, if a holder has given one. */
void holder_reason_append(char *out, size_t room, const char *before, const cJSON *holder);

/* Returns "flock" or "fcntl" for the holder of a file, or for its event. Returns NULL for any other. */
const char *holder_call(const cJSON *holder);

/* Prints a line for each removed file in a target_status() that is still locked. */
void removed_print(const cJSON *status, const char *indent);

/* Prints a line for each lock in a status that was lost with the host's session, and whose holder has not unlocked it. */
void lost_print(const cJSON *status, const char *indent);

/* Writes the text after "NAME is" for the first of them. Returns false if there is none. */
bool lost_spell(char out[REFUSAL_TEXT], const cJSON *status);

/* "frozen by ada (new disks), thaws in 7 s" of a freeze as status/<name>.json has it; with `scope`, it says so
 * when that is a freeze of a prefix or of the whole mount. */
void freeze_spell(char out[REFUSAL_TEXT], const cJSON *freeze, bool scope);

/* Returns a freeze's name as the subject of a sentence: "the whole mount" for @all. */
const char *freeze_what(const char *name);

/* Prints a freeze as a sentence: "prod-* is frozen by ada, thaws in 7 s". */
void freeze_line_print(const cJSON *freeze);

/* Returns the words after `lokt unfreeze` that lift a freeze, quoted for a shell. They last until the next call. */
const char *freeze_operands(const cJSON *freeze);

/* "pid 12 waits for a, pid 17 waits for b": the cycle of a denial for a deadlock. False if the
 * event has none. */
bool cycle_spell(char out[REFUSAL_TEXT], const cJSON *event);

/* Writes the text after "NAME is …" for what is in the way of a request that got `err`. Returns false if nothing is. */
bool reason_spell(
	char out[REFUSAL_TEXT], const cJSON *status, const struct request *request, int err);

#endif

/* Implements flock(2) and fcntl(2) locks on files and byte ranges. They use the same queues as other locks, with these
 * differences:
 *
 * - The lock belongs to the file, not to its name. Its name follows the file's path.
 * - An owner has at most one hold on a file. Asking again converts that hold, which keeps its token.
 * - An owner's request goes before the waiters that its own hold is blocking.
 * - A request for part of a file waits only for holders, never for waiters.
 * - Once a hold is lost, writes fail on the open files through which it was taken. */
#ifndef CORE_FILE_LOCK_H
#define CORE_FILE_LOCK_H

#include "core/state/event.h"

struct claim;
struct engine;
struct lock;

/* Returns true if no hold conflicts with a claim on a file. */
bool file_fits(const struct claim *claim);

/* Returns true if no other hold conflicts with these bytes for the owner of a hold. */
bool file_has_room(const struct claim *hold, struct range range);

/* Returns true if a claim need not wait for the waiters before it. It asks for a part, or its owner holds some of a file
 * that has ranges. Returns false for claims on names. */
bool file_passes(const struct claim *claim);

/* Returns true if a hold conflicts with a waiter, or with one that it cannot pass. */
bool file_delays(const struct claim *hold, const struct claim *claim);

/* Returns true if a claim must fail because its owner has lost a hold and not yet unlocked it. Only a lock on the whole
 * file can replace a lost one, and only one that was whole: it would lift the fence from bytes that it does not hold. */
bool file_bars(const struct claim *claim);

/* Returns the hold that the owner of a claim has on its file, or NULL. Returns NULL for all other kinds of claims. */
struct claim *file_own_hold(const struct claim *claim);

/* Moves a claim that has just entered its queue to the front, if it must go first. If flock(2) cannot upgrade a hold at
 * once, this releases the hold, as Linux does. */
void file_enter(
	struct engine *engine, struct claim *claim, const struct event *event, struct effects *fx);

/* Settles the waiters for a file with ranges. Each may pass those before it, and a downgrade may free one of those, so the
 * search begins again after each. Returns false if the effects are full. */
bool file_run(struct engine *engine, struct lock *lock, struct effects *fx);

/* Gives a hold the bytes and the mode that a claim of its owner asks for. Answers and ends the claim. */
void file_convert(
	struct engine *engine, struct claim *hold, struct claim *claim, struct effects *fx);

/* Applies an EVENT_UNLOCK, and answers it. An unlock that splits a range can fail with ERR_LIMIT or ERR_NO_MEMORY, and
 * then changes nothing. So can one that shortens a range with ERR_LOG, after very many that the log is owed. */
void file_unlock(struct engine *engine, const struct event *event, struct effects *fx);

/* Returns true if EVENT_UNLOCK would end or change anything. */
bool file_has_locks(const struct engine *engine, const struct event *event);

/* Finds a hold that EVENT_ACQUIRE would have to wait for, for F_GETLK. Returns its id, or 0. */
uint64_t file_blocker(const struct engine *engine, const struct event *event);

/* Returns the first range of that hold which is in the way. There must be such a hold. */
struct range file_blocker_range(const struct engine *engine, const struct event *event);

/* Returns true if writes through this open file of a host must fail, because a lock taken through it is lost. */
bool file_fenced(const struct engine *engine, uint32_t host, const struct locker *locker);

/* Returns true if others wait for the lock on this file. */
bool file_contended(const struct engine *engine, uint64_t file);

/* Writes the ids of the holds that a process has on a file, at most `room`. Returns their number. */
size_t file_holds_of(const struct engine *engine, uint64_t file, struct process_id process,
	uint64_t *ids, size_t room);

/* Notes that an open file of a host still exists after a replay, as engine_adopt() does for one hold. Returns the process
 * of a hold that was taken through it, or {0}. */
struct process_id file_adopt(struct engine *engine, uint32_t host, const struct locker *locker);

#endif

/* Implements flock(2) and fcntl(2) locks on files and byte ranges. They use the same queues as other locks, with these
 * differences:
 *
 * - The lock belongs to the file, not to its name. Its name follows the file's path.
 * - A lock owner, which is a process or an open file, has at most one hold on a file. Asking again converts that hold,
 *   which keeps its token.
 * - An owner's request goes before the waiters that its own hold is blocking.
 * - A request for part of a file waits only for holders, never for waiters.
 * - Once a hold is lost, writes fail on the open files through which it was taken.
 *
 * A lost hold keeps its ranges. Until they are unlocked its owner gets no new lock, unless both the lost lock and the new one
 * cover the whole file. Any close by the owner ends a lost hold on a part of the file. */
#ifndef CORE_FILE_LOCK_H
#define CORE_FILE_LOCK_H

#include "core/state/event.h"

struct claim;
struct engine;
struct lock;

/* Returns true if no existing hold conflicts with `claim`, a request for a flock(2) or fcntl(2) lock. */
bool file_fits(const struct claim *claim);

/* Returns true if the byte range `range` could be added to `hold` without a conflict with another hold on the file. */
bool file_has_room(const struct claim *hold, struct range range);

/* Returns true if a request for a file's lock may overtake earlier waiters. A request for part of the file always may.
 * So may a request whose lock owner already has a hold, while any claim on the file is for a part. Returns false for
 * named locks. */
bool file_passes(const struct claim *claim);

/* Returns true if `hold` delays the waiter `claim`: the hold conflicts with that waiter, or with an earlier waiter that
 * `claim` may not overtake. */
bool file_delays(const struct claim *hold, const struct claim *claim);

/* Returns true if a request for a file's lock must fail because its lock owner has lost a hold, and has not unlocked it
 * yet. The request is allowed only if both it and the lost hold cover the whole file. Otherwise its grant would permit
 * writes again to bytes that are no longer locked. */
bool file_bars(const struct claim *claim);

/* Returns the existing hold on the same file of the process or open file that has made `claim`. Returns NULL if there
 * is none, or if `claim` is not for a flock(2) or fcntl(2) lock. */
struct claim *file_own_hold(const struct claim *claim);

/* Gives a new request for a whole file its place in the queue. It goes first if, for example, its lock owner already
 * has a hold. If flock(2) cannot upgrade that hold at once, this releases the hold, as Linux does. */
void file_enter(
	struct engine *engine, struct claim *claim, const struct event *event, struct effects *fx);

/* Grants or denies those waiters for a file that need not wait any longer, in any order. Does nothing unless some claim
 * is for part of the file. Returns false if `fx` has run out of room. */
bool file_run(struct engine *engine, struct lock *lock, struct effects *fx);

/* Grants `claim` by adding its bytes, in its mode, to `hold`, the same lock owner's existing hold. Answers the request,
 * and frees `claim`. */
void file_convert(
	struct engine *engine, struct claim *hold, struct claim *claim, struct effects *fx);

/* Applies an EVENT_UNLOCK, and answers it. An unlock that splits a range can fail with ERR_LIMIT or ERR_NO_MEMORY. An
 * unlock that shortens a range can fail with ERR_LOG, if a failed disk has left thousands of such unlocks unlogged. A
 * failed unlock changes nothing. */
void file_unlock(struct engine *engine, const struct event *event, struct effects *fx);

/* Returns true if the EVENT_UNLOCK `event` would end a hold, or unlock any bytes. */
bool file_has_locks(const struct engine *engine, const struct event *event);

/* Returns the id of a hold that the lock request `event` would have to wait for, or 0. This serves F_GETLK. */
uint64_t file_blocker(const struct engine *engine, const struct event *event);

/* Returns the first byte range that conflicts with the lock request `event`, in the hold that file_blocker() finds.
 * There must be such a hold. */
struct range file_blocker_range(const struct engine *engine, const struct event *event);

/* Returns true if writes through the open file locker::handle on `host` must fail, because a lock taken through that
 * open file is lost. */
bool file_fenced(const struct engine *engine, uint32_t host, const struct locker *locker);

/* Returns true if any request waits for a lock on the file with the node number `file`. */
bool file_contended(const struct engine *engine, uint64_t file);

/* Stores in `ids` the ids of up to `room` holds that `process` has on a file. Returns how many it has stored. */
size_t file_holds_of(const struct engine *engine, uint64_t file, struct process_id process,
	uint64_t *ids, size_t room);

/* Reports that the open file locker::handle on `host` has survived a restart, so that its holds are kept. Returns the
 * process of one of those holds, or {0} if there is none. See engine_adopt(). */
struct process_id file_adopt(struct engine *engine, uint32_t host, const struct locker *locker);

#endif

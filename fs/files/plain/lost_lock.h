/* Tracks the locks that this host has granted on files in run/ and files/ (see lost/note.h). If such a lock is lost
 * with the host's session, it keeps other local lock owners out until its holder unlocks or closes the file. */
#ifndef FS_LOST_LOCK_H
#define FS_LOST_LOCK_H

#include "file_lock.h"
#include "fs/files/lost/note.h"

/* Notes the lock that a call has been granted. It replaces the earlier lock of the same owner on those bytes. */
void note_add(struct daemon *daemon, const struct lock_call *call, uint32_t uid,
	struct process_id process);

/* Remove the bytes that an unlock or a FLUSH frees, and the notes of an open file at its last close. */
void notes_unlock(struct daemon *daemon, const struct lock_call *call);
void notes_release(struct daemon *daemon, const struct carry_file *file);

/* Returns true if the owner of a call has a lock on its file from the present session. */
bool note_is_current(const struct daemon *daemon, const struct lock_call *call);

/* Returns true if it has one from an earlier session. */
bool note_is_lost(const struct daemon *daemon, const struct lock_call *call);

/* Removes the notes of locks that were broken, and completes those of kind HOLD_OPEN. Call it after the engine has stepped. */
void notes_check(struct daemon *daemon);

/* Removes the notes of a call's owner if the engine shows that its lock has ended within the session. */
void note_check(struct daemon *daemon, const struct lock_call *call);

/* Notes the locks that a server without notes has granted. Call it after notes_revive(). */
void notes_guess(struct daemon *daemon);

/* Finds a lost lock of another owner that conflicts with a call. Returns false if there is none. */
bool lost_lock_find(
	const struct daemon *daemon, const struct lock_call *call, struct lock_note *found);

/* Returns true if a call must fail because its owner has lost a lock and not unlocked it. The rule is that of file_bars(). */
bool lost_lock_bars(const struct daemon *daemon, const struct lock_call *call);

#endif

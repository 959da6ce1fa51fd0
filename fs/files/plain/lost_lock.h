/* Locks on files in run/ and files/ that were lost with the host's session. The cluster forgets such a lock, but its process may
 * still work under it. So the host grants no conflicting lock to another local process until the holder unlocks or closes the file.
 *
 * The host keeps a note of each lock that it grants. A lock is lost if its note is from an earlier session. Notes are entries in the
 * carry's table of open files, so they outlive the server. A single host has no sessions and keeps no notes. */
#ifndef FS_LOST_LOCK_H
#define FS_LOST_LOCK_H

#include "file_lock.h"

/* A lock that a local process was granted and has not given up. */
struct lock_note {
	uint64_t file;      /* as locker::file */
	uint64_t fh, owner; /* as in struct lock_call */
	/* HOLD_OPEN if a server without notes granted it; it then counts as exclusive. */
	enum hold_kind kind;
	bool shared;
	uint32_t session, uid;
	struct process_id process;
	struct range part; /* an owner has one note for each of its ranges */
};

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

/* Returns the lock that a note in the carry stands for. */
struct lock_note note_read(const union carry_entry *entry);

/* Takes over the notes of the previous server, once its open files are revived. */
void notes_revive(struct daemon *daemon);

/* Finds a lost lock of another owner that conflicts with a call. Returns false if there is none. */
bool lost_lock_find(
	const struct daemon *daemon, const struct lock_call *call, struct lock_note *found);

/* Returns true if a call must fail because its owner has lost a lock and not unlocked it. The rule is that of file_bars(). */
bool lost_lock_bars(const struct daemon *daemon, const struct lock_call *call);

/* Calls a function for each lost lock. */
void lost_locks_visit(const struct daemon *daemon,
	void (*visit)(const struct lock_note *note, void *context), void *context);

/* Writes the member "lost_locks" of a status, or nothing if there are none. `name` is that of one lock, or NULL for all. */
void lost_locks_view(const struct daemon *daemon, const char *name, struct text *text);

#endif

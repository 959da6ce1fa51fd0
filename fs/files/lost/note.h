/* Tracks the locks that were lost when the host's session ended. The cluster forgets such a lock, but its holder may
 * still be working. So the host grants no conflicting lock to another local process until the holder gives the lock up.
 *
 * The host keeps a note of each lock that it grants. A lock is lost if its note is from an earlier session. Notes are entries in the
 * carry's table of open files, so they outlive the server. A single host has no sessions and keeps no notes. */
#ifndef FS_NOTE_H
#define FS_NOTE_H

#include "core/state/range.h"
#include "fs/files/common/daemon.h"

struct note_key;

/* lock_note::file of a hold in locks/ is a hash of its name with this bit. It has a note for each name, and there for each of its numbers. */
#define NOTE_NAMED (1ULL << 63)
#define NOTE_NO_SLOT UINT32_MAX

/* A lock that a local process was granted and has not given up. */
struct lock_note {
	uint64_t file;      /* as locker::file, or see NOTE_NAMED */
	uint64_t fh, owner; /* as in struct lock_call */
	/* On a file, HOLD_OPEN means that a server without notes granted it. It then counts as exclusive. */
	enum hold_kind kind;
	bool shared;
	uint32_t session, uid;
	struct process_id process;
	struct range part;    /* an owner has one note for each of its ranges */
	uint32_t slots, slot; /* of a hold in locks/: spec::slots, and its number or NOTE_NO_SLOT */
	uint32_t take;        /* of the same: how many slots the note stands for */
};

/* Returns the lock that a note in the carry stands for. */
struct lock_note note_read(const union carry_entry *entry);

/* Adds a note. Returns its entry, or NULL if the table of open files is full. */
union carry_entry *note_write(struct daemon *daemon, const struct lock_note *note);
void note_remove(struct daemon *daemon, union carry_entry *entry);

/* Takes over the notes of the previous server, once its open files are revived. */
void notes_revive(struct daemon *daemon);

/* Steps through the lost notes behind a key, up to the file `last`. Returns NULL at the end. */
const union carry_entry *lost_next(const struct daemon *daemon, struct note_key *at, uint64_t last);

/* Calls a function for each lost lock. */
void lost_locks_visit(const struct daemon *daemon,
	void (*visit)(const struct lock_note *note, void *context), void *context);

#endif

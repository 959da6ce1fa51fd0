/* Indexes the notes that a host keeps of the locks it has granted (note.h), by lock owner, by open file and by session.
 * A search stays fast however many notes one file has. */
#ifndef FS_NOTE_INDEX_H
#define FS_NOTE_INDEX_H

#include "fs/files/common/daemon.h"

/* A search key in the index of lock notes (note.h). Notes are sorted by `file`, then by `value`, then by the address
 * `entry`. Except in the index by session, all holds in locks/ have the same `file`, NOTE_NAMED. */
struct note_key {
	/* The locked file, and the lock owner, file handle or session, whichever the index is sorted by. */
	uint64_t file, value;
	const union carry_entry *entry;
};

/* notes_init() creates the empty index of lock notes, and notes_finish() frees the index. The notes themselves stay in
 * the carry. */
void notes_init(struct daemon *daemon);
void notes_finish(struct daemon *daemon);

/* note_link() adds the note of a granted lock to the index, and note_unlink() removes it. If memory runs out,
 * note_link() restarts the server, and the next server indexes the note. */
void note_link(struct daemon *daemon, union carry_entry *entry);
void note_unlink(struct daemon *daemon, union carry_entry *entry);

/* Returns the key under which a lock's note is sorted in the index that `order` selects. */
struct note_key note_key(const union carry_entry *entry, enum note_order order);

/* Returns the first lock note that sorts after `key` in the index that `order` selects, even a note of another file.
 * Returns NULL if there is none. key.entry may be NULL, or point to a removed note. */
union carry_entry *note_behind(
	const struct daemon *daemon, enum note_order order, struct note_key key);

/* Returns the next lock note after key.entry that has the same `file` and `value` as `key`, or NULL. `order` selects
 * the index. */
union carry_entry *note_after(
	const struct daemon *daemon, enum note_order order, struct note_key key);

/* Loops over the lock notes of `file` whose lock owner, file handle or session is `value`. `order` selects which of the
 * three. The loop's body may add and remove notes. */
#define notes_each(entry, order, file, value)                                                      \
	for (union carry_entry *entry = NULL;                                                      \
		(entry = note_after(daemon, order, (struct note_key){file, value, entry}));)

#endif

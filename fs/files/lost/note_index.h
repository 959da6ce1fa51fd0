/* An index that finds the notes of granted locks (note.h) by lock owner, open file or session. It stays fast however many
 * notes one file has. */
#ifndef FS_NOTE_INDEX_H
#define FS_NOTE_INDEX_H

#include "fs/files/common/daemon.h"

/* Notes with the same key are ordered by their entries. By owner and open file, all holds in locks/ have the file NOTE_NAMED. */
struct note_key {
	uint64_t file, value; /* the value depends on the order */
	const union carry_entry *entry;
};

/* Make the empty index, and free it. The notes stay in the carry. */
void notes_init(struct daemon *daemon);
void notes_finish(struct daemon *daemon);

/* Enters a note. Without memory the server restarts, and the next one enters it. */
void note_link(struct daemon *daemon, union carry_entry *entry);
void note_unlink(struct daemon *daemon, union carry_entry *entry);

/* Returns the key of a note in one order. */
struct note_key note_key(const union carry_entry *entry, enum note_order order);

/* Returns the first note behind a key, of whichever file, or NULL. The key's entry may be NULL, or a removed note. */
union carry_entry *note_behind(
	const struct daemon *daemon, enum note_order order, struct note_key key);

/* The same, but only if it has the file and the value of the key. */
union carry_entry *note_after(
	const struct daemon *daemon, enum note_order order, struct note_key key);

/* Visits the notes of a file that have a value in one of the trees. The body may add and remove notes. */
#define notes_each(entry, order, file, value)                                                      \
	for (union carry_entry *entry = NULL;                                                      \
		(entry = note_after(daemon, order, (struct note_key){file, value, entry}));)

#endif

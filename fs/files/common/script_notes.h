/* Stores which scripts have asked for unlabelled leases, for the rule in scripts.h. The notes are in the carry, so they last as
 * long as the mount.
 *
 * A note stays for as long as its script runs. If a user has more than SCRIPT_NOTES_SPARE, those on names without a lease go too.
 * At SCRIPT_NOTES_MAX, each new note replaces that user's oldest. */
#ifndef FS_SCRIPT_NOTES_H
#define FS_SCRIPT_NOTES_H

#include "core/base/list.h"
#include "core/base/tree.h"
#include "fs/carry/carry.h"

#define SCRIPT_NOTES_SPARE 4096
#define SCRIPT_NOTES_MAX 8192

struct daemon;
struct script_user;

/* Makes one note in the carry findable by its name and by its age. Each server builds these entries anew. */
struct script_note {
	struct carry_script *stored;
	struct script_user *user;
	struct tree_node by_name, by_age;
	struct list round; /* in script_notes::round */
};

struct script_notes {
	struct tree by_name, users;
	struct list round; /* all notes, in the order in which they are checked for removal */
};

/* Prepares an empty index. script_notes_load() then fills it. */
void script_notes_init(struct script_notes *notes);

/* Indexes the notes that earlier servers have left in the carry. Returns false if there is no memory. */
bool script_notes_load(struct daemon *daemon);

/* Frees this server's index of the notes. The notes themselves stay in the carry, where the next server finds them. */
void script_notes_finish(struct script_notes *notes);

/* Returns the note on `name` that follows `note`, or with NULL the first one. Returns NULL after the last one. */
struct script_note *script_note_next(
	const struct script_notes *notes, const char *name, const struct script_note *note);

/* Returns the note of a script of the user `uid` on one name, and makes it if there is none. That may remove other notes. Returns
 * NULL if there is no memory. */
struct carry_script *script_note_get(
	struct daemon *daemon, uint32_t uid, struct process_id script, const char *name);

#endif

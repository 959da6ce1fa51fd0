/* Keeps the notes (note.h) of holds in locks/. A hold that was lost with the host's session keeps conflicting opens and
 * leases out until its last close.
 *
 * A lost hold does not block a process that has the hold's descriptor. Otherwise `exec 9>locks/x` would wait for its own
 * descriptor 9. If a process's descriptors cannot be seen, the hold's opener and the opener's descendants are let
 * through. */
#ifndef FS_LOST_HOLD_H
#define FS_LOST_HOLD_H

#include "note.h"

/* A request that may conflict with a lost hold. */
struct rival {
	const struct spec *spec;
	int32_t tid;
	const struct slot_list *granted; /* its numbers; NULL: those that it would get now */
	bool stranger; /* set once it is known to own no lost hold, which saves further looks at /proc */
};

/* Returns lock_note::file for a name. */
uint64_t name_key(const char *name);

/* Notes an open hold in place of its earlier notes. If the engine does not have it, its process and its slots stay unknown, and
 * carry_file::has_notes stays false. */
void hold_notes_write(struct daemon *daemon, struct carry_file *file);

/* Returns true if a hold has its exact notes. A server of 9477774 that takes over after a failed upgrade removes them. */
bool hold_is_noted(const struct daemon *daemon, const struct carry_file *file);

/* Removes the notes of a hold that is closed, or that has ended within its session. */
void hold_notes_remove(struct daemon *daemon, const struct carry_file *file);

/* Returns the process of a lost hold with bind=pid. Returns {0} for any other hold. */
struct process_id lost_hold_bound(const struct daemon *daemon, const struct carry_file *file);

/* Finds the name that a note of a hold is about. Returns false if it is not known. */
bool note_name(
	const struct daemon *daemon, const struct lock_note *note, char name[NAME_MAX_LEN + 1]);

/* Finds a lost hold that keeps a request out. Returns false if there is none. */
bool lost_hold_find(const struct daemon *daemon, struct rival *rival, struct lock_note *found);

#endif

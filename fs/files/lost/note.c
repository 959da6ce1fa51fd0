/* See note.h. */
#include "note.h"

#include "fs/files/common/handle.h"
#include "note_index.h"

struct lock_note note_read(const union carry_entry *entry)
{
	const struct carry_note stored = entry->note;
	struct lock_note note = {.file = stored.file,
		.fh = stored.fh,
		.owner = stored.owner,
		.kind = (enum hold_kind)stored.hold_kind,
		.shared = stored.shared,
		.session = stored.session,
		.uid = stored.uid,
		.process = {.pid = stored.pid, .start_ns = stored.start_ns},
		.part = {stored.start, stored.tail, stored.shared ? MODE_SHARED : MODE_EXCLUSIVE}};

	if (note.file & NOTE_NAMED) {
		note.slots = (uint32_t)stored.owner;
		note.slot = (uint32_t)stored.start;
		note.take = (uint32_t)stored.tail + 1;
		note.owner = note.part.start = note.part.tail = 0;
	}
	return note;
}

union carry_entry *note_write(struct daemon *daemon, const struct lock_note *note)
{
	const bool named = note->file & NOTE_NAMED;
	union carry_entry filled = {0};

	filled.note = (struct carry_note){.kind = CARRY_NODE,
		.file = note->file,
		.fh = note->fh,
		.owner = named ? note->slots : note->owner,
		.hold_kind = note->kind,
		.shared = note->shared,
		.session = note->session,
		.uid = note->uid,
		.pid = note->process.pid,
		.start_ns = note->process.start_ns,
		.start = named ? note->slot : note->part.start,
		.tail = named ? note->take - 1 : note->part.tail};
	union carry_entry *entry =
		(union carry_entry *)carry_file_add(&daemon->carry, &filled.file, 0);

	if (entry)
		note_link(daemon, entry);
	return entry;
}

void note_remove(struct daemon *daemon, union carry_entry *entry)
{
	note_unlink(daemon, entry);
	daemon->parking.due |= entry->note.session != host_session(&daemon->host);
	carry_file_remove(&daemon->carry, &entry->file);
}

void notes_revive(struct daemon *daemon)
{
	struct carry *carry = &daemon->carry;

	for (uint64_t i = 1; i < carry->head->n_files; i++) {
		union carry_entry *entry = &carry->entries[i];

		if (carry_is_note(entry) && handle_find(daemon, note_read(entry).fh))
			note_link(daemon, entry);
		else if (carry_is_note(entry))
			carry_file_remove(carry, &entry->file);
	}
}

const union carry_entry *lost_next(const struct daemon *daemon, struct note_key *at, uint64_t last)
{
	const uint32_t session = host_session(&daemon->host);
	const union carry_entry *entry;

	while ((entry = note_behind(daemon, NOTES_BY_SESSION, *at)) && entry->note.file <= last) {
		if (entry->note.session != session) {
			*at = note_key(entry, NOTES_BY_SESSION);
			return entry;
		}
		*at = (struct note_key){entry->note.file, session + 1ULL, NULL};
	}
	return NULL;
}

void lost_locks_visit(const struct daemon *daemon,
	void (*visit)(const struct lock_note *note, void *context), void *context)
{
	struct note_key at = {0};

	for (const union carry_entry *entry; (entry = lost_next(daemon, &at, UINT64_MAX));) {
		const struct lock_note note = note_read(entry);

		visit(&note, context);
	}
}

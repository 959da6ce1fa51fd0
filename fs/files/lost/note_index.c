/* See note_index.h. */
#include "note_index.h"

#include <stdlib.h>

#include "fs/system/restart.h"
#include "note.h"

/* The nodes of a note in the trees of daemon::notes. */
struct note_place {
	struct tree_node nodes[NOTE_ORDERS];
	union carry_entry *entry;
};

struct note_key note_key(const union carry_entry *entry, enum note_order order)
{
	const struct lock_note note = note_read(entry);
	const uint64_t values[NOTE_ORDERS] = {
		[NOTES_BY_OWNER] = note.kind == HOLD_FCNTL ? note.owner : note.fh,
		[NOTES_BY_FH] = note.fh,
		[NOTES_BY_SESSION] = note.session};
	const bool by_hold = (note.file & NOTE_NAMED) && order != NOTES_BY_SESSION;

	return (struct note_key){by_hold ? NOTE_NAMED : note.file, values[order], entry};
}

static union carry_entry *entry_at(const struct tree_node *node, enum note_order order)
{
	return node ? container_of(node - order, struct note_place, nodes)->entry : NULL;
}

static int key_compare(
	const struct note_key *a, const struct tree_node *node, enum note_order order)
{
	const struct note_key b = note_key(entry_at(node, order), order);

	if (a->file != b.file)
		return a->file < b.file ? -1 : 1;
	if (a->value != b.value)
		return a->value < b.value ? -1 : 1;
	return ((uintptr_t)a->entry > (uintptr_t)b.entry) -
		((uintptr_t)a->entry < (uintptr_t)b.entry);
}

static int owner_compare(const void *key, const struct tree_node *node)
{
	return key_compare(key, node, NOTES_BY_OWNER);
}

static int fh_compare(const void *key, const struct tree_node *node)
{
	return key_compare(key, node, NOTES_BY_FH);
}

static int session_compare(const void *key, const struct tree_node *node)
{
	return key_compare(key, node, NOTES_BY_SESSION);
}

void notes_init(struct daemon *daemon)
{
	tree_init(&daemon->notes.trees[NOTES_BY_OWNER], owner_compare);
	tree_init(&daemon->notes.trees[NOTES_BY_FH], fh_compare);
	tree_init(&daemon->notes.trees[NOTES_BY_SESSION], session_compare);
}

union carry_entry *note_behind(
	const struct daemon *daemon, enum note_order order, struct note_key key)
{
	key.entry = key.entry ? key.entry + 1 : NULL;
	return entry_at(tree_from(&daemon->notes.trees[order], &key), order);
}

union carry_entry *note_after(
	const struct daemon *daemon, enum note_order order, struct note_key key)
{
	union carry_entry *entry = note_behind(daemon, order, key);

	return entry && note_key(entry, order).file == key.file &&
			note_key(entry, order).value == key.value
		? entry
		: NULL;
}

void note_link(struct daemon *daemon, union carry_entry *entry)
{
	struct note_place *place = entry->note.place = malloc(sizeof(*place));

	if (place)
		place->entry = entry;
	else
		server_restart();
	for (enum note_order order = 0; order < NOTE_ORDERS; order++) {
		const struct note_key key = note_key(entry, order);

		tree_insert(&daemon->notes.trees[order], &key, &place->nodes[order]);
	}
}

void note_unlink(struct daemon *daemon, union carry_entry *entry)
{
	struct note_place *place = entry->note.place;

	for (enum note_order order = 0; order < NOTE_ORDERS; order++)
		tree_remove(&daemon->notes.trees[order], &place->nodes[order]);
	entry->note.place = NULL;
	free(place);
}

void notes_finish(struct daemon *daemon)
{
	const struct tree_node *node;

	while ((node = tree_first(&daemon->notes.trees[NOTES_BY_FH])))
		note_unlink(daemon, entry_at(node, NOTES_BY_FH));
}

/* Applies requests that create, rename, remove, change or write the files in run/, files/ and declared/. See machine.h.
 *
 * In a cluster, file contents travel through the log, and every host keeps them in memory. */
#include <stdlib.h>

#include "core/rules/file_lock.h"
#include "core/rules/write.h"
#include "core/state/node.h"
#include "machine.h"

/* Resizes a file's contents from `had` to `size` bytes, and zeroes the new bytes. Returns false if out of memory. */
static bool contents_resize(struct machine *machine, struct node *node, uint64_t had, uint64_t size)
{
	char *contents = size < SIZE_MAX ? realloc(node->contents, size + 1) : NULL;

	if (!contents) {
		machine->starved = true;
		return false;
	}
	if (size > had)
		memset(contents + had, 0, size - had);
	node->contents = contents;
	return true;
}

/* Returns the file that loses a name through a removal or a rename, if the file must be kept because a host may have it
 * open. That applies to regular files, and to anything that already awaits deletion. Otherwise returns NULL. */
static struct node *loser_of(
	const struct machine *machine, enum record_kind kind, const struct change *change)
{
	const struct location *place = kind == RECORD_RENAME ? &change->to : &change->at;
	const struct node *folder = node_find(machine->engine, place->folder);
	const struct dentry *entry = folder ? entry_find(folder, place->name) : NULL;

	if (!entry || (kind != RECORD_REMOVE && kind != RECORD_RENAME))
		return NULL;
	return entry->node->type == NODE_FILE || entry->node->delete_pending ? entry->node : NULL;
}

struct outcome machine_change(struct machine *machine, const struct actor *who,
	enum record_kind kind, const struct change *change)
{
	return machine_step(machine,
		&(struct event){
			.kind = EVENT_CHANGE, .who = *who, .record = kind, .change = change});
}

struct outcome file_change_apply(struct machine *machine, struct proposal *proposal)
{
	const enum record_kind kind = proposal->event.record;
	struct change change = *proposal->event.change;
	struct node *node = node_find(machine->engine, change.node);
	struct node *loser = loser_of(machine, kind, &change);
	struct outcome outcome;

	change.open = loser != NULL;
	if (kind == RECORD_CREATE && change.type == NODE_LINK)
		change.size = proposal->data.len;
	if (kind == RECORD_CHANGE && node)
		write_keep(node, proposal->sets, &change);
	outcome = machine_change(machine, &proposal->event.who, kind, &change);
	if (outcome.err != OK)
		return outcome;
	if (loser && node_is_nameless(loser)) {
		delete_pending_mark(machine, loser);
		charge_lift(machine, loser);
	}
	if (change.size && (node = node_find(machine->engine, outcome.value)) &&
		contents_resize(machine, node, 0, change.size))
		memcpy(node->contents, proposal->data.data, change.size);
	return outcome;
}

/* Records a write of `len` bytes at `from`, or a truncation to `from`, for the next checkpoint. A hole before `from`
 * counts as extra work, because the checkpoint must store its zeros although no batch contains them. */
static void edit_note(struct machine *machine, const struct node *node, uint64_t from, size_t len)
{
	const uint64_t hole = from > node->size ? from - node->size : 0;

	machine->edits++;
	series_touch(machine, node->number, from - hole, from + len);
	if (rules_of(machine)->deltas)
		machine->checkpoint.work += hole;
}

static enum err contents_edit(
	struct machine *machine, struct node *node, const struct proposal *proposal)
{
	const struct actor *who = &proposal->event.who;
	const struct span span = write_span(node, proposal->edit == EDIT_APPEND,
		proposal->edit == EDIT_TRUNCATE, proposal->offset, proposal->data.len);
	const struct change change = {.node = node->number, .size = span.size};
	const enum err err = change_may_write(machine->engine, node->number, change.size);
	struct change clear_setid;

	if (file_fenced(machine->engine, who->process.host, &proposal->event.locker))
		return ERR_FENCED;
	if (err != OK)
		return err;
	if (write_clears_setid(node, who->uid, &clear_setid))
		machine_change(machine, who, RECORD_CHANGE, &clear_setid);
	if (machine->starved || !contents_resize(machine, node, node->size, change.size))
		return ERR_NO_MEMORY;
	edit_note(machine, node, span.from, proposal->data.len);
	memcpy(node->contents + span.from, proposal->data.data, proposal->data.len);
	/* A write cancels the deletion of a file that still has a name, as when a live process takes over a stale PID
	 * file. The writer then counts as the file's creator. */
	if (node->delete_pending && !node_is_nameless(node)) {
		node->delete_pending = SPARED;
		node->maker = who->process;
		node->patron = (struct process_id){0};
	}
	return machine_step(
		machine, &(struct event){.kind = EVENT_WRITE, .who = *who, .change = &change})
		.err;
}

struct outcome file_edit_apply(struct machine *machine, struct proposal *proposal)
{
	struct node *node = node_find(machine->engine, proposal->event.change->node);

	if (!node || node->type != NODE_FILE)
		return (struct outcome){.err = ERR_LOST};
	/* If the file awaits deletion, mark it anew, so that the sender has to report again whether it has the file
	 * open. */
	if (node->delete_pending && node->delete_pending != SPARED)
		delete_pending_mark(machine, node);
	return (struct outcome){
		.err = proposal->edit == EDIT_OPEN ? OK : contents_edit(machine, node, proposal),
		.value = node->number};
}

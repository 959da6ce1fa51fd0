/* The files of run/ and files/ in a cluster. Their contents come through the log and lie in memory. See machine.h. */
#include <stdlib.h>

#include "core/rules/file_lock.h"
#include "core/rules/write.h"
#include "core/state/lock.h"
#include "core/state/node.h"
#include "machine.h"

#define SPARED UINT64_MAX /* node::doomed of a file that stays after all */

static void doom(struct machine *machine, struct node *node)
{
	if (!node->doomed)
		ARRAY_ADD(&machine->doomed, node);
	node->doomed = machine->count;
	machine->starved |= machine->doomed.failed;
}

/* Gives contents of `had` bytes another size. Returns false if there is no memory. */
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

/* Returns the file that loses a name by a change and must outlive it, or NULL. */
static struct node *loser_of(
	const struct machine *machine, enum record_kind kind, const struct change *change)
{
	const struct location *place = kind == RECORD_RENAME ? &change->to : &change->at;
	const struct node *folder = node_find(machine->engine, place->folder);
	const struct entry *entry = folder ? entry_find(folder, place->name) : NULL;

	if (!entry || (kind != RECORD_REMOVE && kind != RECORD_RENAME))
		return NULL;
	return entry->node->type == NODE_FILE || entry->node->doomed ? entry->node : NULL;
}

static struct outcome change_step(struct machine *machine, const struct actor *who,
	enum record_kind kind, const struct change *change)
{
	return machine_step(machine,
		&(struct event){
			.kind = EVENT_CHANGE, .who = *who, .record = kind, .change = change});
}

struct outcome tree_change(struct machine *machine, struct proposal *proposal)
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
	outcome = change_step(machine, &proposal->event.who, kind, &change);
	if (outcome.err != OK)
		return outcome;
	if (loser && node_is_nameless(loser)) {
		doom(machine, loser);
		charge_lift(machine, loser);
	}
	if (change.size && (node = node_find(machine->engine, outcome.value)) &&
		contents_resize(machine, node, 0, change.size))
		memcpy(node->contents, proposal->data.data, change.size);
	return outcome;
}

/* Notes a write, or a truncation to `from`. The zeros of a hole are work for a checkpoint, although no batch has them. */
static void edit_note(struct machine *machine, const struct node *node, uint64_t from, size_t len)
{
	const uint64_t hole = from > node->size ? from - node->size : 0;

	machine->edits++;
	series_touch(machine, node->number, from - hole, from + len);
	if (!machine_is_old(machine))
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
	struct change tame;

	if (file_fenced(machine->engine, who->process.host, &proposal->event.locker))
		return ERR_FENCED;
	if (err != OK)
		return err;
	if (write_tames(node, who->uid, &tame))
		change_step(machine, who, RECORD_CHANGE, &tame);
	if (machine->starved || !contents_resize(machine, node, node->size, change.size))
		return ERR_NO_MEMORY;
	edit_note(machine, node, span.from, proposal->data.len);
	memcpy(node->contents + span.from, proposal->data.data, proposal->data.len);
	if (node->doomed &&
		!node_is_nameless(node)) { /* a live process takes a stale PID file over */
		node->doomed = SPARED;
		node->maker = who->process;
		node->patron = (struct process_id){0};
	}
	return machine_step(
		machine, &(struct event){.kind = EVENT_WRITE, .who = *who, .change = &change})
		.err;
}

struct outcome tree_edit(struct machine *machine, struct proposal *proposal)
{
	struct node *node = node_find(machine->engine, proposal->event.change->node);

	if (!node || node->type != NODE_FILE)
		return (struct outcome){.err = ERR_LOST};
	if (node->doomed &&
		node->doomed != SPARED) /* its host has to report again whether it is open */
		doom(machine, node);
	return (struct outcome){
		.err = proposal->edit == EDIT_OPEN ? OK : contents_edit(machine, node, proposal),
		.value = node->number};
}

static bool has_other_boot(const struct machine *machine, const struct host_card *card)
{
	sessions_with(session, machine, BY_HOST, card->id)
		if (session->card.boot != card->boot)
			return true;
	return false;
}

/* The join of a dead boot may land late. It has not seen the sessions of the boots after it. */
void tree_reboot(struct machine *machine, const struct session *joiner)
{
	const struct host_card *card = &joiner->card;
	const struct node *run = node_find(machine->engine, NODE_RUN);

	if (!has_other_boot(machine, card))
		return;
	for (const struct entry *entry = NULL; (entry = entry_after(run, entry));) {
		const struct session *maker = session_numbered(machine, entry->node->maker.host);

		if (maker && card_same_host(&maker->card, card) && maker->card.boot != card->boot &&
			(maker->joined <= joiner->report.applied || machine_is_old(machine)))
			doom(machine, entry->node);
	}
}

/* Returns true if a boot has an ephemeral session in the table, and no live session. */
static bool has_departed(const struct machine *machine, const struct host_card *card)
{
	sessions_with(session, machine, BY_HOST, card->id)
		if (session->ephemeral && session->card.boot == card->boot)
			return !boot_is_live(machine, card);
	return false;
}

void tree_depart(struct machine *machine, const struct session *ended)
{
	const struct node *run = node_find(machine->engine, NODE_RUN);

	if (!has_departed(machine, &ended->card))
		return;
	for (const struct entry *entry = NULL; (entry = entry_after(run, entry));) {
		const struct session *maker = session_numbered(machine, entry->node->maker.host);

		if (maker && maker->ephemeral && card_same_boot(&maker->card, &ended->card))
			doom(machine, entry->node);
	}
}

/* Returns the card of the boot for whose end a file is doomed, or NULL if it is doomed for having no name. */
static const struct host_card *boot_of(const struct machine *machine, const struct node *node)
{
	const struct session *maker =
		node_is_nameless(node) ? NULL : session_numbered(machine, node->maker.host);

	return maker ? &maker->card : NULL;
}

void tree_spare(struct machine *machine, const struct host_card *card)
{
	if (has_departed(machine, card))
		return;
	for (size_t i = 0; i < ARRAY_COUNT(&machine->doomed, struct node *); i++) {
		struct node *node = *ARRAY_AT(&machine->doomed, struct node *, i);
		const struct host_card *boot = boot_of(machine, node);

		if (boot && card_same_boot(boot, card))
			node->doomed = SPARED;
	}
}

/* Returns true if the boot that made a file may still be running. After a restore it gets a TTL to join again. */
static bool may_be_live(const struct machine *machine, const struct node *node)
{
	const struct host_card *boot = machine_is_old(machine) ? NULL : boot_of(machine, node);

	return boot && (boot_is_live(machine, boot) || machine->now.mono_ns < machine->quiet_ns);
}

static bool is_pinned(const struct machine *machine, const struct node *node)
{
	sessions_each(session, machine) {
		struct pack pins =
			pack_reader((struct bytes){session->pins.data, session->pins.len});

		while (pack_has_more(&pins))
			if (pack_number(&pins, 0, UINT64_MAX) == node->number)
				return true;
	}
	return lock_of_file(machine->engine, node->number) && !node_is_nameless(node);
}

/* Removes a file with all its names. */
static void node_end(struct machine *machine, const struct node *node)
{
	const struct actor nobody = {
		.process.host = node->maker.host, .privileged = true, .owner = ""};

	while (!machine->starved && !node_is_nameless(node)) {
		const struct entry *entry = container_of(node->names.next, struct entry, same);
		struct change change = {
			.type = node->type, .open = 1, .at.folder = entry->folder->number};

		strcpy(change.at.name, entry->name);
		change_step(machine, &nobody, RECORD_REMOVE, &change);
	}
	change_step(machine, &nobody, RECORD_FORGET, &(struct change){.node = node->number});
}

bool tree_awaits(const struct machine *machine, uint64_t settled)
{
	for (size_t i = 0; i < ARRAY_COUNT(&machine->doomed, struct node *); i++) {
		const struct node *node = *ARRAY_AT(&machine->doomed, struct node *, i);

		if (node->doomed > settled && !node_is_nameless(node))
			return true;
	}
	return false;
}

/* A host sends a beat only while its pins are those of its last batch. */
void tree_survey(struct machine *machine, const struct batch *batch)
{
	struct pack survey = pack_reader(batch->survey);
	const uint64_t settled = pack_number(&survey, 0, batch->report.applied);

	if (!settled || machine_is_old(machine))
		return;
	sessions_each(session, machine)
		if (session->last <= batch->report.applied && session->report.settled < settled)
			session->report.settled = settled;
}

/* Returns true if a folder has to wait for a doomed file in it. Under the first rules such a folder stays for good. */
static bool awaits_contents(const struct machine *machine, const struct node *folder)
{
	if (machine_is_old(machine))
		return false;
	for (const struct entry *entry = NULL; (entry = entry_after(folder, entry));)
		if (entry->node->doomed)
			return true;
	return false;
}

/* Goes from the last to the first, so that a folder comes after its contents. */
void tree_sweep(struct machine *machine)
{
	struct text *doomed = &machine->doomed;
	const size_t count = ARRAY_COUNT(doomed, struct node *);
	uint64_t settled = machine->count;
	size_t first = count;

	if (count == 0)
		return;
	sessions_each(session, machine)
		if (session->report.settled < settled && !session_is_superseded(machine, session))
			settled = session->report.settled;
	for (size_t i = count; i-- > 0;) {
		struct node *node = *ARRAY_AT(doomed, struct node *, i);
		const bool due = node->doomed <= settled && !may_be_live(machine, node) &&
			!awaits_contents(machine, node);

		if (node->doomed == SPARED || (due && node->entries.root))
			node->doomed = 0;
		else if (due && !is_pinned(machine, node))
			node_end(machine, node);
		else
			*ARRAY_AT(doomed, struct node *, --first) = node;
	}
	doomed->len = (count - first) * sizeof(struct node *);
	memmove(doomed->data, ARRAY_AT(doomed, struct node *, first), doomed->len);
}

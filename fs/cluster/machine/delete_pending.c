/* Decides when a file that awaits deletion can finally go. Those are the unlinked files, and the files in run/ of a
 * host that has rebooted, or that has the option `ephemeral` and has left. See machine.h.
 *
 * The cluster's log does not record every open. So such a file stays until each host has reported that it does not have
 * the file open (rule "delete-pending" in ../README.md). */
#include "core/state/lock.h"
#include "core/state/node.h"
#include "machine.h"

void delete_pending_mark(struct machine *machine, struct node *node)
{
	if (!node->delete_pending)
		array_add(&machine->delete_pending, node);
	node->delete_pending = machine->count;
	machine->starved |= machine->delete_pending.failed;
}

static bool has_other_boot(const struct machine *machine, const struct host_card *card)
{
	sessions_with(session, machine, BY_HOST, card->id)
		if (session->card.boot != card->boot)
			return true;
	return false;
}

/* From version 2 of the rules on, skips the files of the sessions whose join `joiner` had not seen. etcd may commit a
 * join after its sender has rebooted, and that join must not delete the files of later boots (rule "twins" in
 * ../README.md). */
void delete_pending_reboot(struct machine *machine, const struct session *joiner)
{
	const struct host_card *card = &joiner->card;
	const struct node *run = node_find(machine->engine, NODE_RUN);

	if (!has_other_boot(machine, card))
		return;
	for (const struct dentry *entry = NULL; (entry = entry_after(run, entry));) {
		const struct session *maker = session_numbered(machine, entry->node->maker.host);

		if (maker && card_same_host(&maker->card, card) && maker->card.boot != card->boot &&
			(maker->joined <= joiner->report.applied || !rules_of(machine)->twins))
			delete_pending_mark(machine, entry->node);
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

/* The files are only marked here. They are spared if the host joins again before they are deleted (rule "ephemeral"
 * in ../README.md). */
void delete_pending_depart(struct machine *machine, const struct session *ended)
{
	const struct node *run = node_find(machine->engine, NODE_RUN);

	if (!has_departed(machine, &ended->card))
		return;
	for (const struct dentry *entry = NULL; (entry = entry_after(run, entry));) {
		const struct session *maker = session_numbered(machine, entry->node->maker.host);

		if (maker && maker->ephemeral && card_same_boot(&maker->card, &ended->card))
			delete_pending_mark(machine, entry->node);
	}
}

/* Returns the card of the session that created a file, which identifies the boot that the file belongs to. Returns NULL
 * if the file has no name left, or if that session is unknown. */
static const struct host_card *boot_of(const struct machine *machine, const struct node *node)
{
	const struct session *maker =
		node_is_nameless(node) ? NULL : session_numbered(machine, node->maker.host);

	return maker ? &maker->card : NULL;
}

void delete_pending_spare(struct machine *machine, const struct host_card *card)
{
	if (has_departed(machine, card))
		return;
	for (size_t i = 0; i < machine->delete_pending.count; i++) {
		struct node *node = machine->delete_pending.at[i];
		const struct host_card *boot = boot_of(machine, node);

		if (boot && card_same_boot(boot, card))
			node->delete_pending = SPARED;
	}
}

/* Returns true if the boot that created a file may still be running. After a restore of etcd, every boot counts as
 * running for one TTL, so that it has time to join again. Returns false for a removed file, and under version 1 of the
 * rules. */
static bool may_be_live(const struct machine *machine, const struct node *node)
{
	const struct host_card *boot = rules_of(machine)->twins ? boot_of(machine, node) : NULL;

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
		const struct dentry *entry = container_of(node->names.next, struct dentry, same);
		struct change change = {
			.type = node->type, .open = 1, .at.folder = entry->folder->number};

		strcpy(change.at.name, entry->name);
		machine_change(machine, &nobody, RECORD_REMOVE, &change);
	}
	machine_change(machine, &nobody, RECORD_FORGET, &(struct change){.node = node->number});
}

bool delete_pending_await(const struct machine *machine, uint64_t settled)
{
	for (size_t i = 0; i < machine->delete_pending.count; i++) {
		const struct node *node = machine->delete_pending.at[i];

		if (node->delete_pending > settled && !node_is_nameless(node))
			return true;
	}
	return false;
}

/* A beat (a heartbeat outside the log) confirms the list of open files in its host's last batch. That is safe because a
 * host sends a batch instead of a beat once that list has changed (rule "delete-pending" in ../README.md). */
void delete_pending_beat_scan(struct machine *machine, const struct batch *batch)
{
	struct pack beat_scan = pack_reader(batch->beat_scan);
	const uint64_t settled = pack_number(&beat_scan, 0, batch->report.applied);

	if (!settled || !rules_of(machine)->elders)
		return;
	sessions_each(session, machine)
		if (session->last <= batch->report.applied && session->report.settled < settled)
			session->report.settled = settled;
}

/* Returns true if a folder contains a file that awaits deletion, so that the folder's own deletion must wait. Always
 * false under version 1 of the rules, where a folder that is not empty is simply kept. */
static bool awaits_contents(const struct machine *machine, const struct node *folder)
{
	if (!rules_of(machine)->departures)
		return false;
	for (const struct dentry *entry = NULL; (entry = entry_after(folder, entry));)
		if (entry->node->delete_pending)
			return true;
	return false;
}

/* Goes through the list backwards, so that a folder is handled after its contents. */
void delete_pending_sweep(struct machine *machine)
{
	const size_t count = machine->delete_pending.count;
	uint64_t settled = machine->count;
	size_t first = count;

	if (count == 0)
		return;
	sessions_each(session, machine)
		if (session->report.settled < settled && !session_is_superseded(machine, session))
			settled = session->report.settled;
	for (size_t i = count; i-- > 0;) {
		struct node *node = machine->delete_pending.at[i];
		const bool due = node->delete_pending <= settled && !may_be_live(machine, node) &&
			!awaits_contents(machine, node);

		if (node->delete_pending == SPARED || (due && node->entries.root))
			node->delete_pending = 0;
		else if (due && !is_pinned(machine, node))
			node_end(machine, node);
		else
			machine->delete_pending.at[--first] = node;
	}
	array_shift(&machine->delete_pending, first);
}

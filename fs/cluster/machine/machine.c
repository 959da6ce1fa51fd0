/* Applies one batch to the machine. It records the sender's report, runs the proposals, and then handles whatever has
 * expired by the batch's time. See machine.h. */
#include "machine.h"

#include <stdlib.h>

#include "core/state/node.h"

#define HISTORY_FACTOR 0x9e3779b97f4a7c15 /* any large odd number */

/* Each batch counts towards the next checkpoint with its own size plus this many bytes. */
#define WORK_BATCH 2048

struct machine *machine_create(void)
{
	struct machine *machine = calloc(1, sizeof(*machine));

	if (!machine || !(machine->engine = engine_create()) ||
		!(machine->fx = malloc(sizeof(*machine->fx)))) {
		machine_destroy(machine);
		return NULL;
	}
	machine->fx->n_records = machine->fx->n_answers = machine->fx->n_paths = 0;
	machine->now.mono_ns = machine->now.boot_ns = MS;
	chain_init(&machine->chain);
	file_delta_spans_init(&machine->series);
	machine_begin_epoch(machine, 0);
	return machine;
}

void machine_destroy(struct machine *machine)
{
	if (!machine)
		return;
	sessions_all(session, machine) {
		array_finish(&session->outcomes);
		text_finish(&session->pins);
	}
	array_finish(&machine->sessions);
	array_finish(&machine->tombstones);
	array_finish(&machine->pending_breaks);
	array_finish(&machine->delete_pending);
	text_finish(&machine->line);
	array_finish(&machine->series.ranges);
	array_finish(&machine->series.stored);
	file_delta_spans_finish(&machine->series);
	engine_destroy(machine->engine);
	free(machine->fx);
	free(machine);
}

static const struct pending_break *pending_break_find(const struct machine *machine, uint64_t claim)
{
	array_each(pending, &machine->pending_breaks)
		if (pending->claim == claim)
			return pending;
	return NULL;
}

/* Applies a request to break a hold, and records it as pending. The hold does not end yet: the holder's host first
 * notifies the process, and then commits the end (rule "tell-first" in ../README.md). */
static struct outcome break_apply(struct machine *machine, struct event *event)
{
	const struct outcome outcome = machine_step(machine, event);
	const struct pending_break pending = {.claim = outcome.value,
		.uid = event->who.uid,
		.host = event->who.process.host,
		.pid = event->who.process.pid};

	if (outcome.err == OK && !pending_break_find(machine, pending.claim))
		array_add(&machine->pending_breaks, pending);
	machine->starved |= machine->pending_breaks.failed;
	return outcome;
}

static struct outcome yield_apply(struct machine *machine, struct event *event)
{
	const struct pending_break *pending = pending_break_find(machine, event->id);

	event->who = pending
		? (struct actor){.process = {.pid = pending->pid, .host = pending->host},
			  .uid = pending->uid}
		: (struct actor){0};
	return machine_step(machine, event);
}

/* Applies an import. If that makes the tokens jump, also raises the epoch, so that the tokens after a later restore are
 * higher still. The jump may end just below the next range of EPOCH_TOKENS tokens, so that range is skipped too
 * (rule "restore" in ../README.md). */
static struct outcome import_step(struct machine *machine, struct event *event)
{
	const uint64_t before = machine_next_token(machine);
	const struct outcome outcome = machine_step(machine, event);
	const uint64_t after = machine_next_token(machine), skipped = after / EPOCH_TOKENS + 1;

	if (after > before && skipped > machine->epoch / EPOCH_RESTORES)
		machine->epoch =
			(uint32_t)skipped * EPOCH_RESTORES + machine->epoch % EPOCH_RESTORES;
	return outcome;
}

/* Forgets the pending breaks of holds that have ended. */
static void pending_breaks_prune(struct machine *machine)
{
	size_t left = 0;

	array_each(pending, &machine->pending_breaks)
		if (engine_holds(machine->engine, pending->claim))
			machine->pending_breaks.at[left++] = *pending;
	machine->pending_breaks.count = left;
}

/* Returns true if `host` may act on the claim `id`. A host may act only on its own claims and on leases, which belong
 * to no host. An `id` of 0 names no claim, and is always allowed. */
static bool may_touch(const struct machine *machine, uint32_t host, uint64_t id)
{
	struct record hold;

	return !id || claim_host(id) == host ||
		(engine_hold(machine->engine, id, &hold) && hold.hold == HOLD_LEASE);
}

static struct outcome command_apply(
	struct machine *machine, struct proposal *proposal, struct proposal_room *room)
{
	struct event *event = &proposal->event;

	if (!may_touch(machine, event->who.process.host, event->id))
		return (struct outcome){.err = ERR_LOST};
	if (event->kind == EVENT_SETTINGS) {
		room->settings.rules = rules_version(machine);
		machine->configured = true;
	}
	switch (event->kind) {
	case EVENT_BREAK: return break_apply(machine, event);
	case EVENT_YIELD: return yield_apply(machine, event);
	case EVENT_IMPORT: return import_step(machine, event);
	case EVENT_CHANGE: return file_change_apply(machine, proposal);
	case EVENT_WRITE: return file_edit_apply(machine, proposal);
	default: return machine_step(machine, event);
	}
}

/* Returns true if an event may begin a TTL or a timeout. event::ttl_ms is 0 in the kinds of event that have no TTL. */
static bool begins_term(const struct event *event)
{
	const struct spec *spec = event->spec;

	if (!event_is_claim(event))
		return event->ttl_ms != 0;
	return spec->ttl_ms != TIME_NONE || (spec->timeout_ms && spec->timeout_ms != TIME_NONE);
}

/* Passes a request for a lock or a lease to the engine, unless the engine already has that claim. Fails a lock on a
 * file whose number has not been given out yet. After a restore of etcd, a process may have such a file open. */
static void claim_apply(struct machine *machine, uint32_t host, struct proposal *proposal)
{
	struct event *event = &proposal->event;

	event->id = claim_id(host, proposal->ticket);
	if (event->spec->latest && machine->listener.latest)
		machine->listener.latest(
			machine->listener.context, session_numbered(machine, host), event);
	if (event->locker.file >= node_next(machine->engine) && event->locker.file <= NODE_LAST)
		outcome_add(machine, host, proposal->ticket, (struct outcome){.err = ERR_LOST});
	else if (proposal->ticket && !engine_process(machine->engine, event->id).host)
		machine_step(machine, event);
}

/* Returns true if this request for a lease was already granted to an earlier session of the same mount. The host has
 * then missed the grant, and has sent the request again with the same ticket (rule "lease-again" in ../README.md). */
static bool is_repeated(
	const struct machine *machine, uint32_t host, const struct proposal *proposal)
{
	const struct event *event = &proposal->event;
	const uint64_t id = engine_own_lease(
		machine->engine, event->spec->names, event->who.uid, event->who.owner);
	const struct session *then = id ? session_numbered(machine, claim_host(id)) : NULL;

	return then && claim_number(id) == proposal->ticket &&
		then->id.mount == session_numbered(machine, host)->id.mount;
}

static void proposal_apply(struct machine *machine, uint32_t host, struct bytes bytes)
{
	struct proposal proposal;
	struct proposal_room room;

	if (!proposal_read(bytes, host, rules_version(machine), &proposal, &room)) {
		outcome_add(machine, host, proposal.ticket, (struct outcome){.err = ERR_INVALID});
		return;
	}
	if (begins_term(&proposal.event))
		anchor_set(machine, host);
	if (proposal.event.kind == EVENT_LEASE_TAKE && event_queues(&proposal.event) &&
		is_repeated(machine, host, &proposal))
		room.spec.reenter = true;
	if (event_is_claim(&proposal.event))
		claim_apply(machine, host, &proposal);
	else
		outcome_add(
			machine, host, proposal.ticket, command_apply(machine, &proposal, &room));
}

/* Applies a batch's proposals, ends the session that the batch ends, if any, and then handles what has expired. The
 * proposals come before the expiries because they were made before the batch's time. */
static void batch_apply(struct machine *machine, struct session *sender, const struct batch *batch)
{
	struct pack proposals = pack_reader(batch->proposals);
	struct session *gone =
		batch->kind == BATCH_GONE ? session_find(machine, batch->gone) : NULL;

	if (batch->proposals.len)
		charges_update(machine);
	while (sender && pack_has_more(&proposals) && !machine->starved) {
		struct bytes bytes = {0};

		pack_bytes(&proposals, &bytes);
		proposal_apply(machine, sender->number, bytes);
	}
	if (sender)
		delete_pending_beat_scan(machine, batch);
	if (gone)
		session_end(machine, gone, "silent");
	if (sender && batch->kind == BATCH_LEAVE)
		session_end(machine, sender, "left");
	machine_step(machine, &(struct event){.kind = EVENT_TICK});
	pending_breaks_prune(machine);
	delete_pending_sweep(machine);
	tombstones_prune(machine);
	rules_raise(machine);
	charges_update(machine);
}

struct session *machine_apply(struct machine *machine, struct bytes bytes, uint64_t hash,
	int64_t revision, struct batch *batch)
{
	struct pack pack = pack_reader(bytes);
	struct session *sender = NULL;

	machine->count++;
	machine->revision = revision;
	machine->last = hash;
	machine->history = machine->history * HISTORY_FACTOR + machine->last;
	machine->checkpoint.work += WORK_BATCH + bytes.len;
	*batch = (struct batch){0};
	batch_pack(&pack, batch);
	if (pack.bad)
		return NULL;
	if (batch->kind == BATCH_JOIN)
		sender = session_begin(machine, batch);
	else if (batch->kind < BATCH_ASK && (sender = session_find(machine, batch->sender)))
		session_hear(machine, sender, batch);
	batch_apply(machine, sender, batch);
	checkpoint_decide(machine, batch);
	return sender;
}

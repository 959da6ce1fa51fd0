/* Passes one event to the lock engine, and turns the engine's output into audit lines and answers to requests. See
 * machine.h. */
#include <stdio.h>

#include "core/state/node.h"
#include "machine.h"

#define EPOCH_NODES 10000000000ULL

_Static_assert(HOST_NAME_ROOM <= JOB_HOST_MAX + 1, "the record of a job has the name of a host");

static const char *host_of(const struct machine *machine, const struct record *record)
{
	const struct session *session = session_numbered(machine, record->host);

	return session ? session->card.name : "";
}

static void line_add(struct machine *machine, const struct record *record)
{
	struct text *line = &machine->line;

	line->len = 0;
	line->narrow = !rules_of(machine)->punctuation;
	if ((machine->starved |= !text_reserve(line, 1)))
		return;
	chain_begin(&machine->chain, line);
	record_write(record, host_of(machine, record), line);
	chain_seal(&machine->chain, line, 0);
	machine->starved |= line->failed;
	if (!machine->starved)
		machine->listener.line(machine->listener.context,
			(struct bytes){line->data, line->len}, &machine->chain.head);
}

void machine_log(struct machine *machine, enum record_kind kind, uint32_t host, const char *detail)
{
	struct record record = record_new(kind, machine->now.wall_ms);

	record.host = host;
	snprintf(record.detail, sizeof(record.detail), "%s", detail);
	line_add(machine, &record);
}

void outcome_add(struct machine *machine, uint32_t host, uint64_t ticket, struct outcome outcome)
{
	struct session *session = session_numbered(machine, host);

	if (!ticket || !session || session->ended)
		return;
	outcome.ticket = ticket;
	outcome.count = machine->count;
	array_add(&session->outcomes, outcome);
	machine->starved |= session->outcomes.failed;
	if (!machine->starved)
		machine->listener.outcome(machine->listener.context, session, &outcome);
}

/* Writes the audit line for one of the engine's records, with the file's checksum if the record is a write. Then lets
 * the engine apply what takes effect only once it is logged, such as a change to a file. */
static void record_do(struct machine *machine, struct record *record)
{
	if (record->kind == RECORD_WRITE) {
		const struct node *node = node_find(machine->engine, record->change.node);
		char sum[CHAIN_HEX + 1];

		file_delta_span_sum(machine, node, sum);
		memcpy(record->change.sum, sum, sizeof(record->change.sum) - 1);
	}
	line_add(machine, record);
	if (record_is_change(record->kind))
		series_note(machine, record);
	engine_logged(machine->engine, record, host_of(machine, record));
	machine->starved |= engine_starved(machine->engine);
}

void anchor_set(struct machine *machine, uint32_t host)
{
	if (machine->anchor.count != machine->count || !host)
		machine->anchor.host = host;
	machine->anchor.count = machine->count;
	machine->anchor.time_ns = machine->now.mono_ns;
}

/* Returns true if `answer` starts a period that must count from the commit of its grant: a cooldown, or the TTL of a
 * lease that had to wait (rule "from-commit" in ../README.md). */
static bool begins_at_commit(
	const struct event *event, const struct answer *answer, const struct record *record)
{
	return record && answer->err == OK && !answer->request &&
		(record->every_ms || (record->hold == HOLD_LEASE && answer->id != event->id));
}

/* Returns outcome::value for the answer to a claim, as answer::token. */
static uint64_t claim_value(const struct record *record)
{
	if (!record)
		return 0;
	return record->kind == RECORD_CANCEL ? record->by_uid : record->token;
}

/* Runs one step of the engine, logs its records, and delivers its answers. An answer whose `request` is set belongs to
 * `event` itself, and is stored in `own`. The other answers are for claims, and go to outcome_add(). */
static void step_once(struct machine *machine, const struct event *event, struct outcome *own)
{
	struct effects *fx = machine->fx;

	engine_step(machine->engine, event, fx);
	machine->starved |= engine_starved(machine->engine);
	for (size_t i = 0; i < fx->n_records && !machine->starved; i++)
		record_do(machine, &fx->records[i]);
	for (size_t i = 0; i < fx->n_answers; i++) {
		const struct answer *answer = &fx->answers[i];
		const struct record *record =
			answer->record >= 0 ? &fx->records[answer->record] : NULL;

		if (begins_at_commit(event, answer, record))
			anchor_set(machine, 0);
		if (answer->request)
			*own = (struct outcome){
				.err = answer->err, .value = record ? record->id : answer->id};
		else
			outcome_add(machine, claim_host(answer->id), claim_number(answer->id),
				(struct outcome){.err = answer->err, .value = claim_value(record)});
	}
	fx->n_records = fx->n_answers = fx->n_paths = 0;
}

/* Ticks the engine until it has finished all that follows from `event`, so that none of this work is left when the next
 * event comes (rule "whole-step" in ../README.md). */
struct outcome machine_step(struct machine *machine, struct event *event)
{
	struct outcome own = {0};

	event->now = machine->now;
	event->request = event_is_claim(event) ? NULL : machine;
	if (!machine->starved)
		step_once(machine, event, &own);
	while (!machine->starved && engine_deadline(machine->engine) == 0)
		step_once(machine, &(struct event){.kind = EVENT_TICK, .now = machine->now}, &own);
	if (machine->starved)
		return (struct outcome){.err = ERR_NO_MEMORY};
	return own;
}

void machine_begin_epoch(struct machine *machine, uint32_t epoch)
{
	const uint32_t restores = epoch % EPOCH_RESTORES;
	struct record record = record_new(RECORD_CHECKPOINT, 0);

	machine->epoch = epoch;
	record.next_token = (epoch / EPOCH_RESTORES + restores) * EPOCH_TOKENS + 1;
	record.token_limit = INT64_MAX;
	record.change.node =
		restores * EPOCH_NODES < NODE_LAST - EPOCH_NODES ? restores * EPOCH_NODES : 0;
	engine_replay(machine->engine, &record);
}

uint64_t machine_next_token(const struct machine *machine)
{
	struct record record;

	engine_checkpoint(machine->engine, &record);
	return record.next_token;
}

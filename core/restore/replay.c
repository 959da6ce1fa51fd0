/* The engine from its log, line by line. See engine.h; its state into the log is checkpoint.c. */
#include <string.h>

#include "core/engine.h"
#include "core/rules/change.h"
#include "core/rules/cooldown.h"
#include "core/rules/freeze.h"
#include "core/rules/import.h"
#include "core/rules/jobs.h"
#include "core/rules/reason.h"
#include "core/state/state.h"
#include "core/rules/write.h"

/* The claim of this grant, if it holds. */
static struct claim *replayed_hold(const struct engine *engine, uint64_t token)
{
	struct claim *claim = claim_find(engine, engine_replayed(token));

	return claim && claim->state == CLAIM_HELD ? claim : NULL;
}

/* Removes the cooldown that the grant of this record began. Returns false if there is none. */
static bool cooldown_forget(struct engine *engine, const struct record *record)
{
	struct cooldown *cooldown = cooldown_find(engine, record->names, record->token);

	if (cooldown)
		cooldown_destroy(engine, cooldown);
	return cooldown != NULL;
}

static int acquire_replay(struct engine *engine, const struct record *record)
{
	const uint64_t id = engine_replayed(record->token);
	struct cooldown *retried = record->attempt > 1 ? cooldown_on(engine, record->names) : NULL;
	int err = record->every_ms && record->attempt < 2 ? cooldown_restore(engine, record) : OK;

	if (err != OK)
		return err;
	if ((err = hold_restore(engine, record, id)) != OK && record->every_ms)
		cooldown_forget(engine, record);
	if (err == OK && retried)
		retry_apply(engine, retried, record);
	if (err == OK && record->hold != HOLD_LEASE)
		claim_find(engine, id)->orphan = ORPHAN_FOUND;
	return err;
}

static int renew_replay(struct engine *engine, const struct record *record)
{
	struct claim *claim = replayed_hold(engine, record->token);

	if (!claim || (claim->kind == HOLD_LEASE && record->ttl_ms == TIME_NONE))
		return ERR_CORRUPT;
	claim->job = record->run.job;
	claim->ttl_ms = record->ttl_ms;
	claim->until_wall_ms = 0;
	if (claim->ttl_ms != TIME_NONE)
		claim->until_wall_ms = record->wall_ms + (int64_t)record->ttl_ms;
	claim->renewals++;
	claim_expire_at(engine, claim, deadline_after(record->at_ns, record->ttl_ms));
	return OK;
}

static int reason_replay(struct engine *engine, const struct record *record)
{
	struct claim *claim = replayed_hold(engine, record->token);

	if (!claim)
		return ERR_CORRUPT;
	return reason_set(engine, claim, record->detail) ? OK : ERR_NO_MEMORY;
}

/* Whether the holder may have its descriptor still, and is to be told that it lost the hold. */
static bool leaves_descriptor(const struct claim *claim, const struct record *end)
{
	switch (end->kind) {
	case RECORD_STALE_BREAK:
	case RECORD_FORCE_BREAK: return claim->kind != HOLD_LEASE;
	case RECORD_AUTO_PRUNE: return claim->bind == BIND_PID;
	default: return false;
	}
}

static int end_replay(struct engine *engine, const struct record *record)
{
	struct claim *claim = replayed_hold(engine, record->token);

	if (claim && record->kind == RECORD_FORCE_BREAK &&
		(claim->kind == HOLD_LEASE || claim->guard) &&
		!lulls_replay(engine, claim, record->wall_ms))
		return ERR_NO_MEMORY;
	const int err = claim ? jobs_note(engine, record, claim, "") : ERR_CORRUPT;

	if (err != OK)
		return err;
	cooldown_conclude(claim, record_outcome(record));
	if (leaves_descriptor(claim, record))
		claim_set_state(engine, claim, CLAIM_LOST);
	else
		claim_destroy(engine, claim);
	return OK;
}

static int outcome_replay(struct engine *engine, const struct record *record)
{
	struct claim *claim = replayed_hold(engine, record->token);
	const uint32_t outcome = record_outcome(record);

	if (!claim || claim->outcome != OUTCOME_NONE || outcome == OUTCOME_NONE)
		return ERR_CORRUPT;
	const int err = jobs_note(engine, record, claim, "");

	if (err == OK)
		claim_conclude(claim, outcome, record->wall_ms);
	return err;
}

static int unfence_replay(struct engine *engine, const struct record *record)
{
	struct claim *claim = claim_find(engine, engine_replayed(record->token));

	if (!claim || claim->state != CLAIM_LOST)
		return ERR_CORRUPT;
	claim_destroy(engine, claim);
	return OK;
}

static int thaw_replay(struct engine *engine, const struct record *record)
{
	struct freeze_key key;
	struct freeze *freeze = record_key(record, &key) ? freeze_find(engine, &key) : NULL;

	if (!freeze)
		return ERR_CORRUPT;
	freeze_remove(engine, freeze);
	return jobs_note(engine, record, NULL, "");
}

/* What is replayed and logged as state; the rest tells a reader something. */
bool record_is_state(enum record_kind kind)
{
	switch (kind) {
	case RECORD_ACQUIRE:
	case RECORD_RELEASE:
	case RECORD_RENEW:
	case RECORD_STALE_BREAK:
	case RECORD_AUTO_PRUNE:
	case RECORD_FORCE_BREAK:
	case RECORD_FREEZE:
	case RECORD_UNFREEZE:
	case RECORD_THAW:
	case RECORD_CHECKPOINT:
	case RECORD_CONVERT:
	case RECORD_UNLOCK:
	case RECORD_UNFENCE:
	case RECORD_COOLDOWN_END:
	case RECORD_COOLDOWN_BREAK:
	case RECORD_IMPORT:
	case RECORD_COOLDOWN_IMPORT:
	case RECORD_TOKEN_JUMP:
	case RECORD_WATCH:
	case RECORD_JOB_FORGET:
	case RECORD_REASON:
	case RECORD_OUTCOME:
	case RECORD_ACK:
	case RECORD_SETTINGS: return true;
	default: return kind >= RECORD_CREATE;
	}
}

bool record_can_be_undone(enum record_kind kind)
{
	return kind == RECORD_ACQUIRE || kind == RECORD_RENEW || kind == RECORD_FREEZE ||
		kind == RECORD_CONVERT || kind == RECORD_REASON || kind == RECORD_WRITE ||
		record_is_change(kind);
}

static bool record_is_declaration(const struct record *record)
{
	return record_is_change(record->kind) && record->change.at.path &&
		strncmp(record->change.at.path, "declared/", strlen("declared/")) == 0;
}

bool record_outlives_machine(const struct record *record)
{
	switch (record->kind) {
	case RECORD_FREEZE:
	case RECORD_UNFREEZE:
	case RECORD_IMPORT:
	case RECORD_COOLDOWN_IMPORT:
	case RECORD_TOKEN_JUMP:
	case RECORD_WATCH:
	case RECORD_JOB_FORGET:
	case RECORD_ACK:
	case RECORD_COOLDOWN_BREAK: return true;
	case RECORD_ACQUIRE: return record->hold == HOLD_LEASE || record->every_ms;
	case RECORD_RENEW:
	case RECORD_REASON:
	case RECORD_RELEASE:
	case RECORD_FORCE_BREAK: return record->hold == HOLD_LEASE;
	default: return record_is_declaration(record);
	}
}

/* Whether this end is the end of something that was taken back with the same batch. */
static bool end_of_undone(const struct record *records, const struct record *end)
{
	for (const struct record *before = end; before-- > records;) {
		if (end->token && before->kind == RECORD_ACQUIRE && before->token == end->token)
			return true;
		if (end->token || strcmp(before->names, end->names) != 0 ||
			strcmp(before->label, end->label) != 0)
			continue;
		if (before->kind == RECORD_FREEZE && before->old_ns == NEVER)
			return true;
		if (before->kind == RECORD_UNFREEZE || before->kind == RECORD_THAW)
			return false;
	}
	return false;
}

bool record_is_owed(const struct record *records, size_t i)
{
	switch (records[i].kind) {
	case RECORD_START:
	case RECORD_RECOVER:
	case RECORD_CANCEL:
	case RECORD_FIRST:
	case RECORD_CORRUPT_BREAK: return true;
	default:
		return record_is_state(records[i].kind) && !record_can_be_undone(records[i].kind) &&
			!end_of_undone(records, &records[i]);
	}
}

static int settings_replay(struct engine *engine, const struct record *record)
{
	if (record->kind == RECORD_SETTINGS) /* the claims of a checkpoint have met its settings */
		claims_meet_settings(engine, &record->settings);
	if (record->settings.rules)
		engine->settings = record->settings;
	return jobs_note(engine, record, NULL, "");
}

static int checkpoint_replay(struct engine *engine, const struct record *record)
{
	if (record->next_token == 0 || record->next_token > record->token_limit ||
		record->token_limit > TOKEN_MAX || record->change.node > NODE_LAST + 1)
		return ERR_CORRUPT;
	if (engine->next_token < record->next_token)
		engine->next_token = record->next_token;
	engine->token_limit = record->token_limit;
	if (engine->next_node < record->change.node)
		engine->next_node = record->change.node;
	return settings_replay(engine, record);
}

int engine_replay(struct engine *engine, const struct record *record)
{
	switch (record->kind) {
	case RECORD_ACQUIRE: return acquire_replay(engine, record);
	case RECORD_RENEW: return renew_replay(engine, record);
	case RECORD_REASON: return reason_replay(engine, record);
	case RECORD_OUTCOME: return outcome_replay(engine, record);
	case RECORD_RELEASE:
	case RECORD_STALE_BREAK:
	case RECORD_AUTO_PRUNE:
	case RECORD_FORCE_BREAK: return end_replay(engine, record);
	case RECORD_CONVERT:
	case RECORD_UNLOCK:
	case PART_RANGE: return extent_replay(engine, record);
	case RECORD_UNFENCE: return unfence_replay(engine, record);
	case RECORD_FREEZE: return freeze_replay(engine, record);
	case RECORD_UNFREEZE:
	case RECORD_THAW: return thaw_replay(engine, record);
	case PART_COOLDOWN: return cooldown_restore(engine, record);
	case RECORD_COOLDOWN_END:
	case RECORD_COOLDOWN_BREAK: return cooldown_forget(engine, record) ? OK : ERR_CORRUPT;
	case RECORD_IMPORT:
	case RECORD_COOLDOWN_IMPORT:
	case RECORD_TOKEN_JUMP: return import_replay(engine, record);
	case RECORD_CHECKPOINT: return checkpoint_replay(engine, record);
	case RECORD_SETTINGS: return settings_replay(engine, record);
	case RECORD_DENY:
	case RECORD_WATCH:
	case RECORD_ACK:
	case RECORD_JOB_FORGET: return jobs_note(engine, record, NULL, "");
	case PART_JOB: return job_restore(engine, record);
	default: return record->kind >= RECORD_CREATE ? change_replay(engine, record) : OK;
	}
}

int engine_logged(struct engine *engine, const struct record *record, const char *host)
{
	if (record_is_change(record->kind))
		return change_replay(engine, record);
	return jobs_note(engine, record, NULL, host);
}

static void grant_undo(struct engine *engine, const struct record *record)
{
	struct claim *claim = claim_find(engine, record->id);

	engine->counters.grants--;
	cooldown_forget(engine, record);
	if (record->attempt > 1)
		retry_undo(engine, record);
	if (claim)
		claim_destroy(engine, claim);
}

static void renewal_undo(struct engine *engine, const struct record *record)
{
	struct claim *claim = claim_find(engine, record->id);

	engine->counters.renewals--;
	if (!claim)
		return; /* it was released in the same batch */
	claim->job = record->old_job;
	claim->ttl_ms = record->old_ttl_ms;
	claim->until_wall_ms = record->old_until_ms;
	claim->renewals--;
	if (claim->state == CLAIM_HELD)
		claim_expire_at(engine, claim, record->old_ns);
}

static void conversion_undo(struct engine *engine, const struct record *record)
{
	struct claim *claim = claim_find(engine, record->id);

	if (claim) /* else it was released in the same batch */
		extent_undo(engine, claim);
}

static void reason_undo(struct engine *engine, const struct record *record)
{
	struct claim *claim = claim_find(engine, record->id);

	if (claim)
		reason_set(engine, claim, "");
}

void engine_undo(struct engine *engine, const struct record *record)
{
	switch (record->kind) {
	case RECORD_ACQUIRE: grant_undo(engine, record); break;
	case RECORD_RENEW: renewal_undo(engine, record); break;
	case RECORD_REASON: reason_undo(engine, record); break;
	case RECORD_CONVERT: conversion_undo(engine, record); break;
	case RECORD_FREEZE: freeze_undo(engine, record); break;
	case RECORD_WRITE: write_undo(engine, record); break;
	default: break;
	}
}

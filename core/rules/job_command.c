/* See job_command.h. */
#include "job_command.h"

#include "core/state/declared.h"
#include "core/state/health.h"
#include "core/state/state.h"
#include "jobs.h"

/* Returns true if a key names no job of this user. */
static bool is_foreign(const struct engine *engine, const struct job_key *key, uint32_t uid)
{
	return (key->has_uid && key->uid != uid) || !job_find(engine, key->name, uid);
}

/* Returns true if a user may acknowledge any job of a name. */
static bool may_ack_all(const struct engine *engine, const struct actor *who, const char *name)
{
	struct declaration found;

	return who->privileged ||
		(declaration_of(engine, name, &found) &&
			right_to_freeze(engine, &found, who) == RIGHT_YES);
}

/* Reads the jobs that an EVENT_ACK is about, as far as its user has the right. Returns OK, or the answer. */
static enum err ack_check(
	const struct engine *engine, const struct event *event, struct job_key *key)
{
	if (!settings_have_version_6(&engine->settings))
		return ERR_OLD_HOST;
	if (job_key_parse(event->name, key) != OK ||
		!job_shown_after(engine, key, NULL, event->now.wall_ms))
		return ERR_ABSENT;
	if (!may_ack_all(engine, &event->who, key->name)) {
		if (job_declared(engine, key->name) || is_foreign(engine, key, event->who.uid))
			return ERR_PERMISSION;
		key->has_uid = true;
		key->uid = event->who.uid;
	}
	return event->unlogged ? ERR_LOG : OK;
}

void job_ack(struct engine *engine, const struct event *event, struct effects *fx)
{
	const int64_t now_ms = event->now.wall_ms;
	const size_t before = fx->n_records;
	const struct job *job = NULL;
	struct job_key key;
	enum err err = ack_check(engine, event, &key);

	while (err == OK && (job = job_shown_after(engine, &key, job, now_ms))) {
		if (!job_health(engine, job, now_ms, event->mount_uid).trouble)
			continue;
		if (effects_room(fx))
			job_line(event, RECORD_ACK, key.name, fx)->job_user =
				job_uid(engine, job) + 1;
		else
			err = ERR_WOULD_WAIT;
	}
	if (fx->n_records > before)
		effects_answer_logged(fx, event->request, event->id, err);
	else
		effects_answer(fx, event->request, event->id, err);
}

void ack_note(struct engine *engine, const struct record *record)
{
	struct job *job = job_watched(engine, record->names, record->job_user - 1);

	if (!job)
		return;
	job->past.acked_ms = record->wall_ms;
	job->past.acked_uid = record->uid;
}

/* Returns true if there is a record to forget. Version 5 of the rules counts a stale one too. */
static bool is_known(const struct engine *engine, const struct job_key *key, int64_t now_ms)
{
	if (!settings_have_version_6(&engine->settings))
		return job_after(engine, key->name, NULL) != NULL;
	return job_shown_after(engine, key, NULL, now_ms) != NULL;
}

/* Reads the jobs that an EVENT_FORGET is about. Returns OK, or the answer. */
static enum err forget_check(
	const struct engine *engine, const struct event *event, struct job_key *key)
{
	if (job_key_parse(event->name, key) != OK || !is_known(engine, key, event->now.wall_ms))
		return ERR_ABSENT;
	if (key->has_uid && !settings_have_version_6(&engine->settings))
		return ERR_OLD_HOST;
	if (job_declared(engine, key->name) ||
		(!actor_governs(engine, &event->who, key->name) &&
			is_foreign(engine, key, event->who.uid)))
		return ERR_PERMISSION;
	return event->unlogged ? ERR_LOG : OK; /* after a crash the log would bring it back */
}

void job_forget(struct engine *engine, const struct event *event, struct effects *fx)
{
	struct job_key key;
	const enum err err = forget_check(engine, event, &key);

	if (err != OK) {
		effects_answer(fx, event->request, event->id, err);
		return;
	}
	struct record *record = job_line(event, RECORD_JOB_FORGET, key.name, fx);

	if (key.has_uid)
		record->job_user = key.uid + 1;
	else
		record->all = actor_governs(engine, &event->who, key.name);
	effects_answer_logged(fx, event->request, event->id, OK);
}

void forget_note(struct engine *engine, const struct record *record)
{
	const uint32_t uid = record->job_user ? record->job_user - 1 : record->uid;

	for (struct job *job = job_after(engine, record->names, NULL), *next; job; job = next) {
		next = job_after(engine, record->names, job);
		if (record->all || job->user->uid == uid)
			job_destroy(engine, job);
	}
}

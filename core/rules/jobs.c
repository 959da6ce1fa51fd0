/* See jobs.h. */
#include "jobs.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/precondition.h"
#include "core/base/run_label.h"
#include "core/state/state.h"
#include "job_command.h"
#include "watch.h"

/* The memory for the records that one line may begin, one for each of its names. */
struct spares {
	struct job *jobs[GROUP_MAX];
	struct user *user;
	size_t count;
};

/* One line that changes the record of each of its names. */
struct job_update {
	const struct record *record;
	const char *host;
	char run;              /* a letter of job_past::runs; 0: the line is a watch */
	bool begins;           /* a name without a record gets one */
	bool alarms;           /* the run is trouble */
	struct run_note early; /* of the hold */
};

/* Returns the outcome of a run. The signal that killed its holder counts as one. */
static uint32_t outcome_of(const struct record *end)
{
	if (end->signal > 0 && end->signal <= (int32_t)(OUTCOME_MAX - OUTCOME_SIGNAL))
		return OUTCOME_SIGNAL + (uint32_t)end->signal;
	return end->exit;
}

/* Returns true if a hold was taken from its job. An ordinary lease may well be left to expire. */
static bool is_lost(const struct record *end, enum hold_kind hold)
{
	if (end->kind == RECORD_STALE_BREAK || end->kind == RECORD_FORCE_BREAK)
		return hold != HOLD_LEASE || label_has_run(end->owner);
	return end->reason == REASON_GONE || end->reason == REASON_REBOOT;
}

/* Returns the letter of a run. `early` is the outcome that was reported before the hold ended. It is a success or OUTCOME_NONE,
 * since an early failure was counted when it was reported. */
static char run_of(const struct record *end, enum hold_kind hold, uint32_t early)
{
	const enum run_result result = run_result_decide(outcome_of(end), is_lost(end, hold));

	return (char)(result == RUN_UNTOLD ? run_result_decide(early, false) : result);
}

static void letter_add(struct job_past *past, char run)
{
	size_t count = strlen(past->runs);

	precondition(run != '\0' && count <= JOB_RUNS);
	if (count == JOB_RUNS)
		memmove(past->runs, past->runs + 1, --count);
	past->runs[count] = run;
	past->runs[count + 1] = '\0';
}

static void success_add(struct job *job, int64_t now_ms)
{
	struct job_past *past = &job->past;

	past->success_ms = now_ms;
	past->failures = past->acked_uid = past->respite_uid = 0;
	past->failed_ms = past->due_ms = past->acked_ms = past->stopped_ms = past->respite_ms = 0;
	job->changed_ms = past->ran_out_ms = 0;
}

/* Adds the success of a command that ended longer ago than the watch's time. It ends nothing that has happened since. */
static void old_success_add(struct job *job, int64_t success_ms, int64_t now_ms)
{
	struct job_past *past = &job->past;

	if (past->success_ms < success_ms || past->success_ms > now_ms)
		past->success_ms = success_ms;
	if (past->failed_ms < success_ms) {
		past->failures = 0;
		past->failed_ms = 0;
	}
	if (job->changed_ms < success_ms)
		job->changed_ms = past->due_ms = 0;
}

static void alarm_add(struct engine *engine, struct job *job, const struct job_update *update)
{
	if (update->run == RUN_FAILED && job->past.failures < UINT32_MAX)
		job->past.failures++;
	if (engine->jobs.version_6)
		job->past.failed_ms = update->record->wall_ms;
	job->past.acked_ms = job->past.acked_uid = 0;
	engine->jobs.alarms += job->overdue_ms || job_is_hidden(job);
}

static void run_add(struct engine *engine, struct job *job, const struct job_update *update)
{
	const struct record *end = update->record;
	const int64_t time_ms =
		(int64_t)(job_is_hidden(job) ? job->past.former_ms : job->overdue_ms);
	const int64_t early_ms = update->early.outcome_ms;
	const bool old = early_ms && time_ms && end->wall_ms - early_ms > time_ms;

	letter_add(&job->past, update->run);
	if (update->run == RUN_SUCCEEDED && old)
		old_success_add(job, early_ms, end->wall_ms);
	else if (update->run == RUN_SUCCEEDED)
		success_add(job, end->wall_ms);
	else if (update->alarms)
		alarm_add(engine, job, update);
	job->past.ended = end->kind;
	strcpy(job->past.host, update->host);
	job->last.ended_ms = end->wall_ms;
	job->last.token = end->token;
	job->last.held_ms = end->held_ms;
	job->last.outcome = update->run == RUN_SUCCEEDED ? OUTCOME_EXIT : outcome_of(end);
	job->last.reason = end->reason;
	strcpy(job->last.owner, end->owner);
	job_touch(engine, job);
}

/* Removes the stale records of a line's names. Returns true if a name has no record then. */
static bool stale_drop(struct engine *engine, const struct record *record)
{
	const char *names = record->names;
	char name[NAME_MAX_LEN + 1];
	bool lacks = false;

	while (names_next(&names, name)) {
		struct job *job = job_find(engine, name, record->uid);
		const bool stale = job && job_is_stale(job, record->wall_ms);

		if (stale)
			job_destroy(engine, job);
		lacks |= !job || stale;
	}
	return lacks;
}

/* One name of a group can evict the record of another, so each gets a spare. Returns OK, ERR_NO_MEMORY or ERR_CORRUPT. */
static int spares_fill(struct engine *engine, struct spares *spares, const struct record *record)
{
	const char *names = record->names;
	char name[NAME_MAX_LEN + 1];

	if (!names_ok(names))
		return ERR_CORRUPT;
	precondition(spares->count + names_count(names) <= GROUP_MAX);
	while (names_next(&names, name))
		if (!(spares->jobs[spares->count++] = job_alloc(engine, name)))
			return ERR_NO_MEMORY;
	spares->user = user_get(engine, record->uid);
	return spares->user ? OK : ERR_NO_MEMORY;
}

static void spares_finish(struct engine *engine, struct spares *spares)
{
	while (spares->count > 0)
		free(spares->jobs[--spares->count]);
	user_put(engine, spares->user);
}

/* Returns the record that a spare has become, or NULL if there is no room. */
static struct job *spare_enter(
	struct engine *engine, struct spares *spares, size_t i, const struct job_update *update)
{
	precondition(i < spares->count && spares->jobs[i]);
	struct job *job = spares->jobs[i];

	if (!job_has_room(engine, spares->user->uid))
		return NULL;
	spares->jobs[i] = NULL;
	job_enter(engine, job, spares->user);
	jobs_evict(engine, job, !update->run, update->record->wall_ms);
	return job;
}

static int job_update_apply(struct engine *engine, const struct job_update *update)
{
	const struct record *record = update->record;
	const char *names = record->names;
	char name[NAME_MAX_LEN + 1];
	struct spares spares;
	int err = OK;

	spares.user = NULL;
	spares.count = 0;
	if (stale_drop(engine, record) && update->begins)
		err = spares_fill(engine, &spares, record);
	for (size_t i = 0; err == OK && names_next(&names, name); i++) {
		struct job *job = job_find(engine, name, record->uid);
		struct job *declared = job_find(engine, name, JOB_DECLARED);

		if (declared && !update->run && !job_is_hidden(declared)) {
			trouble_import(declared, record);
			continue;
		}
		if (declared && update->run && record->token >= declared->first_token)
			run_add(engine, declared, update);
		if (names_have(record->no_run_of, name))
			continue;
		if (!job && spares.user)
			job = spare_enter(engine, &spares, i, update);
		if (job && update->run)
			run_add(engine, job, update);
		else if (job && (job->overdue_ms || job_has_room(engine, record->uid)))
			watch_note(engine, job, record);
		else if (!update->run && engine->jobs.version_7)
			err = want_note(engine, name, record->uid);
	}
	spares_finish(engine, &spares);
	return err;
}

/* Returns true if a run should have reported its outcome. */
static bool is_guarded(const struct engine *engine, const struct record *end, enum hold_kind hold,
	const struct run_note *note)
{
	return note->guard ||
		(engine->jobs.version_6 && hold == HOLD_LEASE && label_has_run(end->owner));
}

/* Applies the end of a hold, or its RECORD_OUTCOME. A hold counts as one run: at its RECORD_OUTCOME if that reports a failure, and
 * otherwise at its end. */
static int run_note(struct engine *engine, const struct record *end, const struct claim *claim,
	const char *host)
{
	const enum hold_kind hold = claim ? claim->kind : end->hold;
	struct job_update update = {
		.record = end, .host = host, .early = claim ? claim_run(claim) : end->run};

	precondition(!claim || claim->state == CLAIM_HELD);
	if (end->returned || hold_is_on_file(hold) || update.early.outcome > OUTCOME_EXIT)
		return OK;
	update.run = run_of(end, hold, update.early.outcome);
	if (end->kind == RECORD_OUTCOME && update.run == RUN_SUCCEEDED)
		return OK;
	update.alarms = update.run == RUN_FAILED ||
		(update.run == RUN_UNTOLD && is_guarded(engine, end, hold, &update.early));
	update.begins = update.alarms || update.run == RUN_SUCCEEDED;
	return update.begins || engine->has[LIMIT_JOBS] ? job_update_apply(engine, &update) : OK;
}

static void settings_note(struct jobs *jobs, const struct settings *settings)
{
	if (!settings->rules)
		return;
	jobs->kept = settings_have_jobs(settings);
	jobs->version_6 = settings_have_version_6(settings);
	jobs->version_7 = settings_have_version_7(settings);
	jobs->user_max = settings->limits.user[LIMIT_JOBS];
	jobs->total_max = settings->limits.total[LIMIT_JOBS];
}

int jobs_note(struct engine *engine, const struct record *record, const struct claim *claim,
	const char *host)
{
	if (record->kind == RECORD_SETTINGS || record->kind == RECORD_CHECKPOINT)
		settings_note(&engine->jobs, &record->settings);
	if (!engine->jobs.kept)
		return OK;
	if (record_ends_hold(record->kind) || record->kind == RECORD_OUTCOME)
		return run_note(engine, record, claim, host);
	switch (record->kind) {
	case RECORD_WATCH:
		if (!watch_ok(record))
			return ERR_CORRUPT;
		return job_update_apply(
			engine, &(struct job_update){.record = record, .begins = true});
	case RECORD_DENY: refusal_note(engine, record); break;
	case RECORD_UNFREEZE:
	case RECORD_THAW: thaw_note(engine, record); break;
	case RECORD_ACK: ack_note(engine, record); break;
	case RECORD_JOB_FORGET: forget_note(engine, record); break;
	default: break;
	}
	return OK;
}

struct record *job_line(
	const struct event *event, enum record_kind kind, const char *names, struct effects *fx)
{
	struct record *record = effects_record(fx, kind, event->now.wall_ms);

	strcpy(record->names, names);
	strcpy(record->owner, event->who.owner);
	record->uid = event->who.uid;
	record->pid = event->who.process.pid;
	record->host = event->who.process.host;
	return record;
}

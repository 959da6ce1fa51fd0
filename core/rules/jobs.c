/* See jobs.h. */
#include "jobs.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/path.h"
#include "core/base/run_label.h"
#include "core/state/declared.h"
#include "core/state/state.h"

/* The memory for the records that one line may begin, one for each of its names. */
struct spares {
	struct job *jobs[GROUP_MAX];
	struct user *user;
	size_t count;
};

/* One line that changes the record of each of its names. */
struct news {
	const struct record *record;
	const char *host;
	char run;    /* a letter of job_past::runs; 0: the line is a watch */
	bool begins; /* a name without a record gets one */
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

static char run_of(const struct record *end, enum hold_kind hold)
{
	const uint32_t outcome = outcome_of(end);

	if (outcome == OUTCOME_EXIT)
		return RUN_SUCCEEDED;
	return outcome != OUTCOME_NONE || is_lost(end, hold) ? RUN_FAILED : RUN_UNTOLD;
}

static void past_add(struct job_past *past, char run, int64_t ended_ms)
{
	size_t count = strlen(past->runs);

	if (count == JOB_RUNS)
		memmove(past->runs, past->runs + 1, --count);
	past->runs[count] = run;
	past->runs[count + 1] = '\0';
	if (run == RUN_FAILED && past->failures < UINT32_MAX)
		past->failures++;
	if (run == RUN_SUCCEEDED) {
		past->failures = 0;
		past->success_ms = ended_ms;
	}
}

/* Returns the record of the watch that is declared for a name, or NULL. */
static struct job *declared_job(const struct engine *engine, const char *name)
{
	return engine->declared.entries.root ? job_find(engine, name, JOB_DECLARED) : NULL;
}

static void run_add(struct engine *engine, struct job *job, const struct news *news)
{
	const struct record *end = news->record;

	past_add(&job->past, news->run, end->wall_ms);
	if (news->run == RUN_SUCCEEDED)
		job->changed_ms = 0;
	job->past.ended = end->kind;
	strcpy(job->past.host, news->host);
	job->last.ended_ms = end->wall_ms;
	job->last.token = end->token;
	job->last.held_ms = end->held_ms;
	job->last.outcome = outcome_of(end);
	job->last.reason = end->reason;
	strcpy(job->last.owner, end->owner);
	job_touch(engine, job);
}

static void watch_set(struct engine *engine, struct job *job, uint64_t overdue_ms, int64_t now_ms)
{
	if (job->overdue_ms == overdue_ms)
		return;
	job_watch(engine, job, overdue_ms);
	if (!job->changed_ms)
		job->changed_ms = now_ms;
}

/* Ends the watches that users have set on a name. Their runs stay. */
static void watches_end(struct engine *engine, const char *name)
{
	for (struct job *job = job_after(engine, name, NULL), *next; job; job = next) {
		next = job_after(engine, name, job);
		job->changed_ms = job->past.refused_ms = 0;
		job->past.refusal = REASON_NONE;
		if (!*job->past.runs)
			job_destroy(engine, job);
		else if (job->overdue_ms)
			job_watch(engine, job, 0);
	}
}

/* Makes the declared watch of the name in a file's name agree with declared/. */
static void watch_declare(struct engine *engine, const char *file, const struct record *record)
{
	struct declaration now;
	struct terms named;

	if (terms_parse(file, strlen(file), &named) != OK)
		return;
	struct job *job = job_find(engine, named.pattern, JOB_DECLARED);

	if (!declaration_named(engine, named.pattern, &now) || !now.terms.overdue_ms) {
		if (job)
			job_destroy(engine, job);
		return;
	}
	if (!job && job_reserve(engine)) {
		watches_end(engine, named.pattern);
		job = job_declare(engine, named.pattern, record->next_token);
	}
	if (job)
		watch_set(engine, job, now.terms.overdue_ms, record->wall_ms);
}

void watches_declare(struct engine *engine, const struct record *record)
{
	watch_declare(engine, record->change.to.name, record);
	watch_declare(engine, record->change.at.name, record);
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
	struct engine *engine, struct spares *spares, size_t i, int64_t now_ms)
{
	struct job *job = spares->jobs[i];

	if (!job_has_room(engine, spares->user->uid))
		return NULL;
	spares->jobs[i] = NULL;
	job_enter(engine, job, spares->user);
	jobs_evict(engine, job, now_ms);
	return job;
}

static int news_apply(struct engine *engine, const struct news *news)
{
	const struct record *record = news->record;
	const char *names = record->names;
	char name[NAME_MAX_LEN + 1];
	struct spares spares;
	int err = OK;

	spares.user = NULL;
	spares.count = 0;
	if (stale_drop(engine, record) && news->begins)
		err = spares_fill(engine, &spares, record);
	for (size_t i = 0; err == OK && names_next(&names, name); i++) {
		struct job *job = job_find(engine, name, record->uid);
		struct job *declared = declared_job(engine, name);

		if (declared && !news->run)
			continue;
		if (declared && record->token >= declared->first_token)
			run_add(engine, declared, news);
		if (!job && spares.user)
			job = spare_enter(engine, &spares, i, record->wall_ms);
		if (job && news->run)
			run_add(engine, job, news);
		else if (job && (job->overdue_ms || job_has_room(engine, record->uid)))
			watch_set(engine, job, record->overdue_ms, record->wall_ms);
	}
	spares_finish(engine, &spares);
	return err;
}

static int end_note(
	struct engine *engine, const struct record *end, enum hold_kind hold, const char *host)
{
	const char run = run_of(end, hold);

	if (end->returned || hold_is_on_file(hold) ||
		(run == RUN_UNTOLD && !engine->has[LIMIT_JOBS]))
		return OK;
	return news_apply(engine, &(struct news){end, host, run, run != RUN_UNTOLD});
}

static bool watch_ok(const struct record *record)
{
	return names_ok(record->names) && record->overdue_ms > 0 &&
		record->overdue_ms <= OVERDUE_MAX_MS;
}

/* Only an unlock, a renewal or a freeze is refused for lack of permission. A stranger's try is no news for a declared watch. */
static void refusal_note(struct engine *engine, const struct record *denial)
{
	const char *names = denial->names;
	char name[NAME_MAX_LEN + 1];

	if (denial->cooldown || denial->reason == REASON_PERMISSION)
		return;
	while (names_next(&names, name)) {
		struct job *job =
			denial->reason == REASON_DECLARED ? NULL : declared_job(engine, name);

		if (!job)
			job = job_find(engine, name, denial->uid);
		if (!job || !job->overdue_ms)
			continue;
		job->past.refused_ms = denial->wall_ms;
		job->past.refusal = denial->reason;
	}
}

static void records_remove(struct engine *engine, const struct record *record)
{
	for (struct job *job = job_after(engine, record->names, NULL), *next; job; job = next) {
		next = job_after(engine, record->names, job);
		if (record->all || job->user->uid == record->uid)
			job_destroy(engine, job);
	}
}

static void settings_note(struct jobs *jobs, const struct settings *settings)
{
	if (!settings->rules)
		return;
	jobs->kept = settings_have_jobs(settings);
	jobs->user_max = settings->limits.user[LIMIT_JOBS];
	jobs->total_max = settings->limits.total[LIMIT_JOBS];
}

int jobs_note(
	struct engine *engine, const struct record *record, enum hold_kind hold, const char *host)
{
	if (record->kind == RECORD_SETTINGS || record->kind == RECORD_CHECKPOINT)
		settings_note(&engine->jobs, &record->settings);
	if (!engine->jobs.kept)
		return OK;
	if (record_ends_hold(record->kind))
		return end_note(engine, record, hold, host);
	if (record->kind == RECORD_WATCH && !watch_ok(record))
		return ERR_CORRUPT;
	if (record->kind == RECORD_WATCH)
		return news_apply(engine, &(struct news){.record = record, .begins = true});
	if (record->kind == RECORD_DENY)
		refusal_note(engine, record);
	if (record->kind == RECORD_JOB_FORGET)
		records_remove(engine, record);
	return OK;
}

static struct record *line_add(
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

/* Returns true if one of the names has another watch, or has none and room for one. */
static bool watch_differs(const struct engine *engine, const struct spec *spec, uint32_t uid)
{
	const char *names = spec->names;
	char name[NAME_MAX_LEN + 1];

	while (names_next(&names, name)) {
		const struct job *job = job_find(engine, name, uid);

		if (declared_job(engine, name))
			continue;
		if (job && job->overdue_ms ? job->overdue_ms != spec->overdue_ms
					   : job_has_room(engine, uid))
			return true;
	}
	return false;
}

void watch_ask(struct engine *engine, const struct event *event, struct effects *fx)
{
	const struct spec *spec = event->spec;

	if (spec->overdue_ms && settings_have_jobs(&engine->settings) &&
		watch_differs(engine, spec, event->who.uid))
		line_add(event, RECORD_WATCH, spec->names, fx)->overdue_ms = spec->overdue_ms;
}

enum err watch_import(struct engine *engine, const struct record *record, struct effects *fx)
{
	const struct job *job = job_find(engine, record->names, record->uid);

	if (!settings_have_jobs(&engine->settings) || !watch_ok(record) ||
		names_are_group(record->names))
		return ERR_INVALID;
	if ((job && job->overdue_ms) || declared_job(engine, record->names))
		return OK;
	if (!job_has_room(engine, record->uid))
		return ERR_LIMIT;
	*effects_record(fx, RECORD_WATCH, 0) = *record;
	return OK;
}

void job_forget(struct engine *engine, const struct event *event, struct effects *fx)
{
	const bool admin = actor_governs(engine, &event->who, event->name);

	if (!job_after(engine, event->name, NULL)) {
		effects_answer(fx, event->request, event->id, ERR_ABSENT);
	} else if (declared_job(engine, event->name) ||
		(!admin && !job_find(engine, event->name, event->who.uid))) {
		effects_answer(fx, event->request, event->id, ERR_PERMISSION);
	} else if (event->unlogged) { /* after a crash the log would bring it back */
		effects_answer(fx, event->request, event->id, ERR_LOG);
	} else {
		line_add(event, RECORD_JOB_FORGET, event->name, fx)->all = admin;
		effects_answer_logged(fx, event->request, event->id, OK);
	}
}

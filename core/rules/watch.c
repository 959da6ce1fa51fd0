/* See watch.h. */
#include "watch.h"

#include "core/base/path.h"
#include "core/base/precondition.h"
#include "core/state/health.h"
#include "core/state/state.h"
#include "freeze.h"
#include "jobs.h"

/* Returns the record that is to say that the limit max_jobs has refused a job's watch, or NULL if it has to be created. That
 * is the job's own record, unless too many jobs want a watch. Then this changes `name` and `uid` to those of JOB_OVERFLOW. */
static struct job *want_find(const struct engine *engine, const char **name, uint32_t *uid)
{
	struct job *job = job_find(engine, *name, *uid);

	if ((job && job->wants_watch) || engine->jobs.wanting < JOBS_WANTING_MAX)
		return job;
	*name = JOB_OVERFLOW;
	*uid = 0;
	return job_find(engine, *name, *uid);
}

/* Returns true if want_note() would change a record. */
static bool want_is_new(const struct engine *engine, const char *name, uint32_t uid)
{
	const struct job *job = want_find(engine, &name, &uid);

	return settings_have_version_7(&engine->settings) &&
		(!job || (!job->wants_watch && !job->overdue_ms));
}

int want_note(struct engine *engine, const char *name, uint32_t uid)
{
	struct job *job = want_find(engine, &name, &uid);

	precondition(engine->jobs.version_7);
	if (!job && !(job = job_create(engine, name, uid)))
		return ERR_NO_MEMORY;
	if (!job->overdue_ms)
		job_want(engine, job);
	return OK;
}

/* Returns true if one of the names has another watch, or has none and either room for one or no record of that lack. */
static bool watch_differs(const struct engine *engine, const struct spec *spec, uint32_t uid)
{
	const char *names = spec->names;
	char name[NAME_MAX_LEN + 1];

	while (names_next(&names, name)) {
		const struct job *job = job_watched(engine, name, uid);

		if (job ? !job->first_token && job->overdue_ms != spec->overdue_ms
			: job_has_room(engine, uid) || want_is_new(engine, name, uid))
			return true;
	}
	return false;
}

void watch_ask(struct engine *engine, const struct event *event, struct effects *fx)
{
	const struct spec *spec = event->spec;

	if (spec->overdue_ms && settings_have_jobs(&engine->settings) &&
		watch_differs(engine, spec, event->who.uid))
		job_line(event, RECORD_WATCH, spec->names, fx)->overdue_ms = spec->overdue_ms;
}

bool watch_ok(const struct record *record)
{
	return names_ok(record->names) && record->overdue_ms > 0 &&
		record->overdue_ms <= OVERDUE_MAX_MS;
}

/* Returns the failure and the missed deadline of an imported watch, as far as the job's record lacks them. It leaves out trouble
 * that a later success on this mount has ended. */
static struct job_past trouble_news(
	const struct engine *engine, const struct job *job, const struct record *record)
{
	const struct job_past *said = &record->past;
	const int64_t success_ms = job ? job->past.success_ms : 0;
	const bool failed = job && job_has_failed(job);
	const bool overdue = job && job_is_overdue(engine, job, record->wall_ms, 0);
	struct job_past news = {0};

	if (!failed && said->failed_ms > success_ms) {
		news.failures = said->failures;
		news.failed_ms = said->failed_ms;
	}
	if (!overdue && said->due_ms - (int64_t)record->overdue_ms >= success_ms) {
		news.due_ms = said->due_ms;
		news.stopped_ms = said->stopped_ms;
	}
	if (!failed && !overdue && (news.failed_ms || news.due_ms)) {
		news.acked_ms = said->acked_ms;
		news.acked_uid = said->acked_uid;
	}
	return news;
}

enum err watch_import(struct engine *engine, const struct record *record, struct effects *fx)
{
	if (!settings_have_jobs(&engine->settings) || !watch_ok(record) ||
		names_are_group(record->names))
		return ERR_INVALID;
	const struct job *watched = job_watched(engine, record->names, record->uid);
	const struct job *job = watched ? watched : job_find(engine, record->names, record->uid);
	const struct job_past news = trouble_news(engine, job, record);

	if (watched && !news.failed_ms && !news.due_ms)
		return OK;
	if (!watched && !job_has_room(engine, record->uid))
		return ERR_LIMIT;
	struct record *line = effects_record(fx, RECORD_WATCH, 0);

	*line = *record;
	line->past = news;
	if (watched)
		line->overdue_ms = watched->overdue_ms;
	return OK;
}

void trouble_import(struct job *job, const struct record *record)
{
	const struct job_past *news = &record->past;
	struct job_past *past = &job->past;

	if (news->failed_ms) {
		past->failures = news->failures;
		past->failed_ms = news->failed_ms;
	}
	if (news->due_ms) {
		past->due_ms = news->due_ms;
		past->stopped_ms = news->stopped_ms;
	}
	if (news->failed_ms || news->due_ms) {
		past->acked_ms = news->acked_ms;
		past->acked_uid = news->acked_uid;
	}
}

/* Call it before a watch's overdue_ms changes. It stores a missed deadline and clears the grace periods that have expired, so that
 * a longer overdue_ms neither ends trouble nor revives an acknowledgement. */
static void verdict_keep(const struct engine *engine, struct job *job, int64_t now_ms)
{
	struct job_past *past = &job->past;

	if (job_is_overdue(engine, job, now_ms, 0))
		past->due_ms = job_due(engine, job, now_ms, 0);
	if (!job_is_within(job, past->acked_ms, now_ms))
		past->acked_ms = past->acked_uid = 0;
	if (!job_is_within(job, past->stopped_ms, now_ms))
		past->stopped_ms = 0;
	if (!job_is_within(job, past->respite_ms, now_ms))
		past->respite_ms = past->ran_out_ms = past->respite_uid = 0;
}

void watch_set(struct engine *engine, struct job *job, uint64_t overdue_ms, int64_t now_ms)
{
	precondition(overdue_ms > 0 && overdue_ms <= OVERDUE_MAX_MS);
	if (job->overdue_ms == overdue_ms)
		return;
	if (engine->jobs.version_6)
		verdict_keep(engine, job, now_ms);
	job_watch(engine, job, overdue_ms);
	if (!job->changed_ms)
		job->changed_ms = now_ms;
}

void watch_note(struct engine *engine, struct job *job, const struct record *record)
{
	precondition(job->overdue_ms || job_has_room(engine, job->user->uid));
	watch_set(engine, job, record->overdue_ms, record->wall_ms);
	trouble_import(job, record);
}

/* Two kinds of denial are no skipped start of the job. REASON_PERMISSION refuses only an unlock, a renewal or a freeze. And a user
 * whom the declaration excludes does not run the job of a declared watch. */
void refusal_note(struct engine *engine, const struct record *denial)
{
	const char *names = denial->names;
	char name[NAME_MAX_LEN + 1];

	if (denial->cooldown || denial->reason == REASON_PERMISSION)
		return;
	while (names_next(&names, name)) {
		struct job *job = job_watched(engine, name, denial->uid);

		if (!job || names_have(denial->no_run_of, name) ||
			(job->first_token && denial->reason == REASON_DECLARED))
			continue;
		job->past.refused_ms = denial->wall_ms;
		job->past.refusal = denial->reason;
		if (engine->jobs.version_6 && denial->reason == REASON_FROZEN && !denial->running)
			job->past.stopped_ms = denial->wall_ms;
	}
}

/* Extends a job's deadline after a freeze by `uid`. Another user's freeze may count only if that user owns the mount. The rules do
 * not know the owner, so job_health() decides that later. Such an extension must therefore not replace one for the same deadline
 * that counts in any case. */
static void respite_give(
	const struct engine *engine, struct job *job, int64_t ran_out_ms, uint32_t uid)
{
	struct job_past *past = &job->past;

	if (ran_out_ms == past->ran_out_ms && job_heeds(engine, job, past->respite_uid, 0) &&
		!job_heeds(engine, job, uid, 0))
		return;
	past->respite_ms = past->stopped_ms;
	past->respite_uid = uid;
	past->ran_out_ms = ran_out_ms;
}

void thaw_note(struct engine *engine, const struct record *record)
{
	const uint32_t uid = record->freeze_user ? record->freeze_user - 1 : record->uid;
	struct freeze freeze = {.spares = record->spares};
	int64_t end_ms = record->wall_ms;

	if (!record->since_ms || !record_key(record, &freeze.key))
		return;
	if (record->until_wall_ms) /* a thaw is late if the daemon was away */
		end_ms = moment_earlier(end_ms, record->until_wall_ms);
	for (struct job *job = NULL; (job = job_after(engine, NULL, job));) {
		const int64_t ran_out_ms = job_ran_out(engine, job, record->since_ms, end_ms, uid);

		if (ran_out_ms && freeze_covers(engine, &freeze, job->name))
			respite_give(engine, job, ran_out_ms, uid);
	}
}

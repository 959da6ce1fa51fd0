/* Writes the records of jobs into a checkpoint, and restores them from a checkpoint. See state/state.h. */
#include <string.h>

#include "core/state/state.h"

static void job_write(const struct job *job, struct text *text)
{
	struct record part = record_new(PART_JOB, job->last.ended_ms);

	strcpy(part.names, job->name);
	strcpy(part.owner, job->last.owner);
	part.uid = job->user->uid;
	part.token = job->last.token;
	part.held_ms = job->last.held_ms;
	part.reason = job->last.reason;
	record_set_outcome(&part, job->last.outcome);
	part.overdue_ms = job->overdue_ms;
	part.wants_watch = job->wants_watch;
	part.since_ms = job->changed_ms;
	part.next_token = job->first_token;
	part.past = job->past;
	record_write_part(&part, text);
}

void jobs_write(const struct engine *engine, struct text *text)
{
	const struct job *job = job_after(engine, NULL, NULL);

	if (!job)
		return;
	text_key(text, "jobs");
	text_put(text, "[");
	for (; job; job = job_after(engine, NULL, job))
		if (job->overdue_ms || job->wants_watch)
			job_write(job, text);
	list_each(item, following, &engine->jobs.unwatched)
		job_write(container_of(item, struct job, of_all), text);
	text_put(text, "]");
}

static bool part_ok(const struct record *part)
{
	static const char letters[] = {RUN_SUCCEEDED, RUN_FAILED, RUN_UNTOLD, '\0'};
	const struct job_past *past = &part->past;

	if (name_check(part->names, strlen(part->names)) != OK ||
		part->overdue_ms > OVERDUE_MAX_MS || past->former_ms > OVERDUE_MAX_MS ||
		past->runs[strspn(past->runs, letters)] != '\0')
		return false;
	if (past->former_ms && (part->overdue_ms || part->uid != JOB_DECLARED))
		return false;
	if (part->wants_watch && (part->overdue_ms || part->uid == JOB_DECLARED))
		return false;
	if (!*past->runs)
		return part->overdue_ms || past->former_ms || part->wants_watch;
	return record_ends_hold(past->ended) || past->ended == RECORD_OUTCOME;
}

int job_restore(struct engine *engine, const struct record *part)
{
	if (!part_ok(part) || job_find(engine, part->names, part->uid))
		return ERR_CORRUPT;
	struct job *job = job_create(engine, part->names, part->uid);

	if (!job)
		return ERR_NO_MEMORY;
	if (part->wants_watch)
		job_want(engine, job);
	if (part->overdue_ms)
		job_watch(engine, job, part->overdue_ms);
	job->changed_ms = part->since_ms;
	job->first_token = part->next_token;
	job->past = part->past;
	job->last.ended_ms = part->wall_ms;
	job->last.token = part->token;
	job->last.held_ms = part->held_ms;
	job->last.outcome = record_outcome(part);
	job->last.reason = part->reason;
	strcpy(job->last.owner, part->owner);
	return OK;
}

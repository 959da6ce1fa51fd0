/* Checks that the audit lines match what the processes have reported about their jobs, and that a watched job's failure is
 * synced to disk within a second. See trouble.h. */
#include <errno.h>
#include <stdlib.h>

#include "judge.h"
#include "people.h"
#include "records.h"
#include "story.h"
#include "trouble.h"
#include "vdisk.h"

#define SYNC_NS (1000 * MS)

/* Returns the early outcome that a thread is writing, as wish::outcome. */
static unsigned early_written(const struct thread *thread)
{
	const char *word = thread->op == OP_WRITE ? strstr(thread->text, "outcome ") : NULL;

	return word ? outcome_written(word + strlen("outcome ")) : 0;
}

/* Returns the hold that such a thread means. */
static struct hold *hold_meant(const struct thread *thread)
{
	const char *token = strchr(thread->text, '=');

	return token ? hold_of_token(strtoull(token + 1, NULL, 10)) : thread->file->hold;
}

void early_asked(const struct thread *thread)
{
	struct hold *hold = early_written(thread) ? hold_meant(thread) : NULL;

	if (hold)
		hold->early_asked = true;
}

static bool is_reported(const struct hold *hold, unsigned outcome)
{
	for (const struct process *process = world->people; process < world->people + PEOPLE;
		process++)
		for (const struct thread *thread = process->threads;
			thread < process->threads + process->n_threads; thread++)
			if (thread->request && early_written(thread) == outcome &&
				hold_meant(thread) == hold)
				return true;
	return false;
}

/* An owed line comes after its call has ended. */
static void early_logged(struct json line, uint64_t seq)
{
	struct hold *hold = hold_of_token(json_number(line, "token"));
	const unsigned long long signal = json_number(line, "signal");

	if (!hold || hold->ended || hold->early_seq) {
		fail("line %llu has the outcome of no hold, or its second",
			(unsigned long long)seq);
		return;
	}
	hold->early_seq = seq;
	if (!is_reported(hold, signal ? SIGNALLED(signal) : EXITED(json_number(line, "exit"))) &&
		!world->judge.failed_ns)
		fail("nobody reported this outcome of the %s", hold_shown(hold));
}

static bool early_may_get(const struct process *process, const struct thread *thread, int err)
{
	const struct hold *hold = hold_meant(thread);
	const bool allowed = thread->file->hold || process->uid == 0 || process->uid == hold->uid;

	switch (err) {
	case 0:
		return allowed && !thread->was_lost &&
			(hold->early_seq || hold->early_owed || world->records.owing);
	case EPERM: return !allowed;
	case ESTALE: return hold->ended || may_have_ended(hold) || log_failed(thread->asked_ns);
	case EIO: return log_failed(thread->asked_ns);
	default: return false;
	}
}

bool ack_is_written(const struct thread *thread)
{
	return thread->op == OP_WRITE && thread->file->place == AT_JOBS &&
		strcmp(thread->text, "ack\n") == 0;
}

void ack_update(const struct process *process, struct thread *thread)
{
	const struct fold *fold = &world->records.fold;
	bool calm = true;

	for (const struct folded *job = fold->jobs; job < fold->jobs + fold->n_jobs; job++)
		if (strcmp(job->is[FIELD_NAME], thread->file->text) == 0 &&
			(process->uid == 0 ||
				process->uid == strtoul(job->is[FIELD_UID], NULL, 10)))
			calm &= !fold_has_failed(job) || job->is[FIELD_ACKED][0];
	thread->job.was_calm |= calm;
}

/* Returns the thread whose call has caused a line `ack`, or NULL. */
static struct thread *acker_of(struct json line, const char *name)
{
	struct process *process = process_of((int32_t)json_number(line, "pid"));

	for (unsigned t = 0; process && t < process->n_threads; t++) {
		struct thread *thread = &process->threads[t];

		if (thread->request && ack_is_written(thread) &&
			strcmp(thread->file->text, name) == 0 &&
			process->uid == json_number(line, "uid"))
			return thread;
	}
	return NULL;
}

static void ack_logged(struct json line, uint64_t seq)
{
	const unsigned uid = (unsigned)json_number(line, "uid"),
		       user = (unsigned)json_number(line, "job_uid");
	char name[FOLD_VALUE], ts[FOLD_VALUE];

	json_name(line, 0, name);
	json_value(line, "ts", ts);
	const struct folded *job = fold_find(&world->records.fold, name, user);
	struct thread *thread = acker_of(line, name);

	if (uid != 0 && uid != user)
		fail("line %llu acknowledges another user's job", (unsigned long long)seq);
	if (!job || !job->is[FIELD_OVERDUE][0] || fold_is_acked(job, ts))
		fail("line %llu acknowledges a job that is not in trouble",
			(unsigned long long)seq);
	if (thread)
		thread->logged_seq = seq;
	else if (!world->judge.failed_ns)
		fail("line %llu acknowledges a job, but nobody asked for it",
			(unsigned long long)seq);
}

static bool ack_may_get(const struct thread *thread, int err)
{
	const struct job_call *call = &thread->job;

	if (err == 0)
		return call->was_calm;
	return log_failed(thread->asked_ns) || (err == ENOENT && call->was_absent) ||
		(err == EPERM && call->was_foreign);
}

static void mark_logged(struct json line)
{
	const struct hold *hold = hold_of_token(json_number(line, "token"));

	if (json_number(line, "guard") != (!hold->lease && process_marks(hold->pid)))
		fail("the %s has a wrong mark", hold_shown(hold));
}

void trouble_line(struct json line, uint64_t seq)
{
	if (json_event_is(line, "acquire"))
		mark_logged(line);
	else if (json_event_is(line, "outcome"))
		early_logged(line, seq);
	else if (json_event_is(line, "ack"))
		ack_logged(line, seq);
}

bool trouble_answered(const struct process *process, const struct thread *thread, int err)
{
	const bool acks = ack_is_written(thread);

	if (!acks && !early_written(thread))
		return false;
	if (err != EINTR && err != ECONNABORTED &&
		!(acks ? ack_may_get(thread, err) : early_may_get(process, thread, err)))
		fail("%d writes '%s' to %s and is told '%s'", process->pid,
			shown(thread->text, strlen(thread->text)), thread->file->text,
			err ? strerror(err) : "ok");
	if (acks && err == 0)
		line_acked(thread->logged_seq);
	else if (err == 0 && world->records.owing)
		hold_meant(thread)->early_owed = true;
	return true;
}

void alarm_logged(uint64_t seq)
{
	if (trouble_is_used() && seq < LINES)
		world->lines[seq].alarm_ns = world->mono_ns;
}

/* Time may pass in one leap, so a sync that is under way will do. A new server gets a second of its own. */
void alarms_rest(void)
{
	const struct judge *judge = &world->judge;

	if (world->work || world->mono_ns < judge->first_rest_ns + SYNC_NS)
		return;
	for (uint64_t seq = judge->acked + 1; seq <= judge->seq && seq < LINES; seq++) {
		const uint64_t since_ns = world->lines[seq].alarm_ns;

		if (!since_ns || world->mono_ns < since_ns + SYNC_NS ||
			judge->failed_ns >= since_ns)
			continue;
		if (!vdisk_is_safe(world->lines[seq].end))
			fail("the failure in line %llu is not synced after a second",
				(unsigned long long)seq);
		line_acked(seq);
	}
}

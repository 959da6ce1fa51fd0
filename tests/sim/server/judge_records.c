/* Checks the job records. The audit lines must match what the processes asked for. The server's job records must match
 * those that the reference model, fold.h, computes from the valid audit lines. See records.h. */
#include <errno.h>
#include <stdlib.h>

#include "judge.h"
#include "people.h"
#include "records.h"
#include "story.h"
#include "trouble.h"

/* What comes before each line in records::lines. */
struct kept_line {
	uint64_t seq, len;
	bool adopted; /* it is a checkpoint that may stand for lines which the log has missed */
};

/* Makes the fold that of the lines up to `seq`. Returns the bytes of records::lines that these take. */
static size_t fold_until(uint64_t seq)
{
	struct records *records = &world->records;
	struct kept_line kept;

	if (seq < records->folded_seq)
		records->folded = records->folded_seq = records->fold.n_holds =
			records->fold.n_jobs = 0;
	for (; records->folded < records->len; records->folded += sizeof(kept) + kept.len) {
		memcpy(&kept, records->lines + records->folded, sizeof(kept));
		const struct json line = {
			records->lines + records->folded + sizeof(kept), kept.len};

		if (kept.seq > seq)
			break;
		fold_line(&records->fold, line);
		if (kept.adopted)
			fold_adopt(&records->fold, line);
		records->folded_seq = kept.seq;
	}
	return records->folded;
}

void records_roll_back(uint64_t seq)
{
	world->records.len = fold_until(seq);
}

static void line_keep(struct json line, struct kept_line kept)
{
	struct records *records = &world->records;

	if (records->len + sizeof(kept) + line.len > sizeof(records->lines)) {
		fail("the log is too long for this simulation");
		return;
	}
	memcpy(records->lines + records->len, &kept, sizeof(kept));
	memcpy(records->lines + records->len + sizeof(kept), line.at, line.len);
	records->len += sizeof(kept) + line.len;
	const unsigned alarms = records->fold.alarms;

	fold_until(NONE);
	if (records->fold.alarms != alarms)
		alarm_logged(kept.seq);
}

/* Notes what the records allow a call to be told at this moment. */
static void call_update(const struct process *process, struct thread *thread, uint64_t seq)
{
	struct fold *fold = &world->records.fold;
	struct job_call *call = &thread->job;
	const struct wish *wish = &thread->wish;
	/* If a watch is replaced while the log cannot be written, only the later one is logged. So accept any then. */
	const uint64_t overdue_ms = call->rivalled && world->records.owing ? 0 : wish->overdue_ms;

	if (ack_is_written(thread))
		ack_update(process, thread);
	if (ack_is_written(thread) || thread->place == AT_JOBS) {
		const char *name = thread->op == OP_WRITE ? thread->file->text : thread->text;

		call->was_absent |= !fold_has_name(fold, name);
		call->was_foreign |= process->uid != 0 && !fold_find(fold, name, process->uid);
	}
	for (unsigned i = 0; wish->overdue_ms && i < wish->n_names; i++) {
		if ((call->watched & 1U << i) ||
			!fold_watches(fold, wish->names[i], process->uid, overdue_ms))
			continue;
		call->watched |= 1U << i;
		call->watch_seq = seq;
		call->doubted |= disk_is_failing();
	}
}

/* Sets job_call::rivalled in each call of the user `uid` whose watch the new request `wish` may replace. */
static void rivals_mark(uint32_t uid, const struct wish *wish)
{
	for (struct process *process = world->people; process < world->people + PEOPLE; process++)
		for (unsigned t = 0; process->uid == uid && t < process->n_threads; t++) {
			struct thread *other = &process->threads[t];

			other->job.rivalled |= other->wish.overdue_ms != wish->overdue_ms &&
				wishes_meet(&other->wish, wish);
		}
}

void records_asked(const struct process *process, struct thread *thread)
{
	thread->job = (struct job_call){0};
	if (thread->wish.overdue_ms)
		rivals_mark(process->uid, &thread->wish);
	call_update(process, thread, 0);
}

/* Returns the thread whose call may have caused a line, or NULL. */
static struct thread *caller_of(struct json line, enum op op)
{
	struct process *process = process_of((int32_t)json_number(line, "pid"));
	char name[FOLD_VALUE];

	json_name(line, 0, name);
	for (unsigned t = 0; process && t < process->n_threads; t++) {
		struct thread *thread = &process->threads[t];

		if (thread->op == op && thread->request &&
			process->uid == json_number(line, "uid") &&
			strcmp(thread->wish.names[0], name) == 0 &&
			thread->wish.overdue_ms == json_number(line, "overdue_ms"))
			return thread;
	}
	return NULL;
}

/* An owed line comes after its call has ended. */
static void forget_judge(struct json line, uint64_t seq)
{
	struct thread *thread = caller_of(line, OP_UNLINK);

	if ((json_number(line, "all") != 0) != (json_number(line, "uid") == 0))
		fail("line %llu forgets the jobs of the wrong users", (unsigned long long)seq);
	if (thread && thread->place == AT_JOBS && !thread->logged_seq)
		thread->logged_seq = seq;
	else if (!world->judge.failed_ns)
		fail("line %llu forgets a job, but nobody asked for it", (unsigned long long)seq);
}

/* Returns true if a checkpoint may have other records and outcomes, since the log has failed. */
static bool checkpoint_judge(struct json line)
{
	const char *differs = fold_differs_from_checkpoint(&world->records.fold, line);

	if (differs && !world->records.owing)
		fail("in a checkpoint %s", differs);
	return world->records.owing;
}

/* Checks that a grant has `job` if its request had `overdue` or `every`, and not otherwise. */
static void grant_judge(struct json line, uint64_t seq)
{
	const struct process *process = process_of((int32_t)json_number(line, "pid"));
	bool asked = false, fits = false;
	char name[FOLD_VALUE];

	json_name(line, 0, name);
	for (unsigned t = 0; process && t < process->n_threads; t++) {
		const struct thread *thread = &process->threads[t];
		const struct wish *wish = &thread->wish;

		if (thread->op != OP_OPEN || strcmp(wish->names[0], name) != 0)
			continue;
		asked = true;
		fits |= (wish->overdue_ms || wish->every_ms) == (json_number(line, "job") != 0);
	}
	if (asked && !fits)
		fail("line %llu is wrong about whether a job has asked", (unsigned long long)seq);
}

/* The server decides a whole batch before it applies the batch's lines. So a hold may miss a watch that begins or ends in the
 * same append. */
static void visit_judge(struct json line, uint64_t seq)
{
	struct records *records = &world->records;

	if (json_event_is(line, "acquire"))
		grant_judge(line, seq);
	else if (json_event_is(line, "watch") || json_event_is(line, "job-forget"))
		records->watch_ns = world->mono_ns;
	else if (!records->owing && records->watch_ns != world->mono_ns &&
		!fold_visit_is_right(&records->fold, line))
		fail("line %llu has the wrong names in no_run_of", (unsigned long long)seq);
}

/* Returns true for a line that comes only after all that the server has owed to the log. */
static bool follows_debt(struct json line)
{
	return json_event_is(line, "acquire") || memmem(line.at, line.len, "writable-again", 14);
}

void records_line(struct json line, uint64_t seq)
{
	struct kept_line kept = {seq, line.len, false};

	if (!records_are_used())
		return;
	if (json_event_is(line, "checkpoint"))
		kept.adopted = checkpoint_judge(line);
	else if (json_event_is(line, "job-forget"))
		forget_judge(line, seq);
	else if (json_event_is(line, "watch") && !caller_of(line, OP_OPEN) &&
		!world->judge.failed_ns)
		fail("line %llu sets a watch, but nobody asked for it", (unsigned long long)seq);
	trouble_line(line, seq);
	visit_judge(line, seq);
	line_keep(line, kept);
	world->records.owing &= world->judge.log_failed || disk_is_failing() || !follows_debt(line);
	for (struct process *process = world->people; process < world->people + PEOPLE; process++)
		for (unsigned t = 0; t < process->n_threads; t++)
			if (process->threads[t].op != OP_NONE)
				call_update(process, &process->threads[t],
					json_event_is(line, "watch") ? seq : 0);
}

static void watch_judge(const struct process *process, const struct thread *thread)
{
	if (thread->wish.overdue_ms && thread->job.watched != (1U << thread->wish.n_names) - 1)
		fail("%d asked for %s, but the log has no such watch", process->pid, thread->text);
}

void records_rest(const struct request *request)
{
	if (!world->records.owing)
		watch_judge(request->process, request->thread);
}

static void forget_answered(const struct process *process, const struct thread *thread, int err)
{
	const struct job_call *call = &thread->job;

	if (err == 0 ? !thread->logged_seq
		     : err != ECONNABORTED && err != EINTR && !log_failed(thread->asked_ns) &&
				!(err == ENOENT && call->was_absent) &&
				!(err == EPERM && call->was_foreign))
		fail("%d forgets %s and is told '%s', which nothing explains", process->pid,
			thread->text, strerror(err));
}

/* The text is made at the open. While the log cannot be written, the server is ahead of it. */
static void view_judge(const struct file *file, struct json view)
{
	const char *differs;

	if (file->ahead)
		return;
	if (view.len < 3 || memcmp(view.at + view.len - 3, "]}\n", 3) != 0) {
		fail("jobs.json is incomplete: %s", shown(view.at, view.len));
		return;
	}
	fold_until(file->opened_seq);
	if ((differs = fold_differs_from_view(&world->records.fold, view)))
		fail("in jobs.json %s", differs);
	fold_until(NONE);
}

void records_answered(const struct process *process, const struct thread *thread,
	const struct request *request, int err, struct json data)
{
	const bool refused = err == EAGAIN || err == EEXIST || err == ETIMEDOUT || err == EBUSY ||
		err == ECANCELED || err == EDEADLK || err == ENOLCK;

	if (thread->op == OP_UNLINK && thread->place == AT_JOBS)
		forget_answered(process, thread, err);
	if (thread->op == OP_READ && err == 0 && file_has_jobs(thread->file))
		view_judge(thread->file, data);
	if (!request || !request->waits)
		return;
	const bool whole = !world->records.owing && !log_failed(thread->asked_ns);

	if (err == 0 || (refused && whole))
		watch_judge(process, thread);
	if ((err == 0 || refused) && whole && !thread->job.doubted)
		line_acked(thread->job.watch_seq);
}

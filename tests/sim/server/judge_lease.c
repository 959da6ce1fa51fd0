/* Checks the system calls that take, renew, remove and read a lease, and those with which its holder takes it again. See
 * judge.h. */
#include <stdlib.h>
#include <string.h>

#include "judge.h"
#include "named.h"
#include "people.h"
#include "story.h"

/* Returns true if a thread is in a call of this kind that means this lease. */
static bool call_means(const struct process *process, const struct thread *thread, enum op op,
	const struct hold *hold)
{
	const struct file *file = thread->file;
	struct wish wish = thread->wish;

	if (!thread->request || thread->op != op || process->uid != hold->uid ||
		(file ? file->place : thread->place) != AT_LEASES)
		return false;
	if (file && file->lease)
		return file->lease == hold;
	if (file && hold->seq > file->opened_seq) /* a descriptor never means a later lease */
		return false;
	if (file)
		wish_parse(file->text, &wish);
	return wish_includes(&hold->wish, &wish) && same_label(process->uid, &wish, hold);
}

/* Returns true if a line about a lease may have a cause that is no such call. A failed write or request ends the lease, and a
 * request with `reenter` renews it. */
static bool has_other_cause(const struct hold *hold, enum op op)
{
	for (size_t i = 0; op != OP_UNLINK && i < world->kernel.n_requests; i++) {
		const struct request *request = &world->kernel.requests[i];

		if (request->used && request->waits && may_reenter(&request->wish, hold))
			return true;
	}
	return hold->dropped || (op == OP_UNLINK && hold->refused);
}

void lease_logged(const struct hold *hold, enum op op, uint64_t seq)
{
	struct thread *first = NULL;

	for (size_t i = 0; i < PEOPLE; i++)
		for (unsigned t = 0; t < world->people[i].n_threads; t++) {
			struct thread *thread = &world->people[i].threads[t];

			/* A call of another kind may have been given this line already. */
			if (thread->logged_seq != seq &&
				!call_means(&world->people[i], thread, op, hold))
				continue;
			thread->logged_seq = seq;
			if (has_other_cause(hold, op))
				thread->shared_seq = seq;
			if (first)
				first->shared_seq = thread->shared_seq = seq;
			first = thread;
		}
}

bool may_reenter(const struct wish *wish, const struct hold *hold)
{
	return wish->reenter && hold->lease && wish->uid == hold->uid &&
		same_label(wish->uid, wish, hold) && wish_answered_by(wish, &hold->wish);
}

void lease_reentered(const struct hold *hold, uint64_t seq)
{
	for (size_t i = 0; i < world->kernel.n_requests; i++) {
		struct request *request = &world->kernel.requests[i];

		if (request->used && request->waits && may_reenter(&request->wish, hold))
			request->renewed_seq = seq;
	}
}

void lease_answered(const struct request *request)
{
	const uint64_t seq = request->granted ? request->thread->logged_seq : request->renewed_seq;

	if (!seq)
		fail("%d was granted the lease %s, but the log does not say so",
			request->process->pid, request->thread->text);
	line_acked(seq);
}

void lease_read(
	const struct process *process, const struct hold *lease, const char *data, size_t len)
{
	const char *token = memmem(data, len, "\"token\":", 8);

	if (len == 0 && (lease->ended || log_failed(0)))
		return;
	if (!token || strtoull(token + 8, NULL, 10) != lease->token ||
		memchr(data, '\n', len) != data + len - 1)
		fail("%d took the %s and reads '%s'", process->pid, hold_shown(lease),
			shown(data, len));
	slot_read(process, lease, data, len);
}

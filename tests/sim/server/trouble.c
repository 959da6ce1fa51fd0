/* Implements the random actions with which simulated processes report an exit code before the release, and acknowledge a
 * job's trouble. See trouble.h. */
#include "trouble.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "people.h"

static uint32_t below(uint32_t n)
{
	return dice_below(&world->dice, n);
}

/* These dice spare the seeds in meson.build that failed for other reasons. */
bool trouble_is_used(void)
{
	struct dice dice = dice_of(world->seed, 0, 349);

	return dice_once(&dice, 7);
}

bool process_marks(int32_t pid)
{
	return trouble_is_used() && pid % 3 != 0;
}

static const char *outcome_draw(void)
{
	static const char *const outcomes[] = {
		"outcome exit 0\n", "outcome exit 0", "outcome exit 3\n", "outcome signal 9"};

	return outcomes[below(4)];
}

/* Returns false if the process has no hold without an early outcome. */
static bool outcome_write(struct process *process, struct thread *thread)
{
	for (int fd = 0; fd < FDS; fd++) {
		const struct file *file = process->fds[fd];

		if (!file || file->dead || !file->hold || file->hold->early_seq)
			continue;
		thread_write(process, thread, fd, outcome_draw());
		return true;
	}
	return false;
}

/* Returns a grant that its process may know of, or NULL. Mostly it has not ended. */
static const struct hold *hold_draw(void)
{
	for (unsigned i = world->judge.n_holds; i-- > 0;) {
		const struct hold *hold = &world->judge.holds[i];

		if ((hold->claimed || hold->lease) && below(hold->ended ? 8 : 2) == 0)
			return hold;
	}
	return NULL;
}

/* Returns false if no watched job has failed, unless it takes another one by chance. */
static bool job_open(struct process *process, struct thread *thread)
{
	const struct fold *fold = &world->records.fold;

	for (const struct folded *job = fold->jobs; job < fold->jobs + fold->n_jobs; job++)
		if (below(fold_has_failed(job) && !job->is[FIELD_ACKED][0] ? 1 : 8) == 0) {
			thread_open(process, thread, AT_JOBS, job->is[FIELD_NAME], O_WRONLY);
			return true;
		}
	return false;
}

bool trouble_act(struct process *process, struct thread *thread)
{
	if (!trouble_is_used())
		return false;
	const uint32_t what = below(12);

	if (what < 4)
		return outcome_write(process, thread);
	if (what < 7)
		return job_open(process, thread);
	if (what > 7 || world->judge.n_holds == 0)
		return false;
	thread_open(process, thread, AT_ROOT, "renew", O_WRONLY);
	return true;
}

/* Returns false if there is nothing to say. */
static bool command_draw(const struct file *file, char text[TEXT])
{
	const struct hold *hold = file->place == AT_JOBS ? NULL : hold_draw();

	if (hold)
		snprintf(text, TEXT, "%s@token=%llu %s", hold->wish.names[0],
			(unsigned long long)hold->token, outcome_draw());
	else
		strcpy(text, "ack\n");
	return hold || file->place == AT_JOBS;
}

void trouble_continue(struct process *process, struct thread *thread)
{
	char text[TEXT];

	if (!trouble_is_used())
		return;
	for (int fd = 0; fd < FDS && !process->dying && thread->op == OP_NONE; fd++) {
		const struct file *file = process->fds[fd];

		if (!file || (file->place != AT_JOBS && strcmp(file->text, "renew") != 0))
			continue;
		if (file->told || file->dead || !command_draw(file, text))
			process_close(process, fd);
		else
			thread_write(process, thread, fd, text);
	}
}

/* Implements the random actions of simulated processes on job records. See records.h. */
#include "records.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "judge.h"
#include "people.h"
#include "trouble.h"

static uint32_t below(uint32_t n)
{
	return dice_below(&world->dice, n);
}

/* These remainders spare the seeds in meson.build that failed for other reasons. */
bool records_are_used(void)
{
	return world->seed % 15 == 1 || world->seed % 15 == 3 || trouble_is_used();
}

const char *records_options(void)
{
	static const char *const options[] = {
		"", ",max_jobs=1/2", ",max_jobs=2/3", ",max_jobs=2/8"};
	struct dice dice = dice_of(world->seed, 0, 92);

	return records_are_used() ? options[dice_below(&dice, 4)] : "";
}

/* Failures are frequent and short, so that the log is often owed the end of a run. Many schedules with trouble have none,
 * since a failure excuses a late sync. */
bool records_want_disk(void)
{
	const uint32_t rarity = trouble_is_used() ? 40 : 12;

	return records_are_used() && world->judge.n_holds > 0 &&
		below(disk_is_failing() ? 5 : rarity) == 0;
}

const char *spec_with_watch(const char *spec, char text[TEXT])
{
	static const char *const watches[] = {"50ms", "10m", "10m"};

	if (!records_are_used() || below(2))
		return spec;
	snprintf(text, TEXT, "%s%coverdue=%s", spec, strchr(spec, '@') ? ',' : '@',
		watches[below(3)]);
	return text;
}

/* Mostly the job has a record. */
static void job_forget(struct process *process, struct thread *thread)
{
	const struct fold *fold = &world->records.fold;

	thread_unlink(process, thread, AT_JOBS,
		fold->n_jobs ? fold->jobs[below(fold->n_jobs)].is[FIELD_NAME] : "a");
}

/* Ends a job as a shell script does, which may leave a child behind. */
static void job_exit(struct process *process)
{
	if (below(2))
		process_fork(process, process->uid, 1);
	process_end_by(process, 0);
}

/* Reports the outcome of a hold or exits with it, or closes one that has it. Returns false if the process has no hold. */
static bool job_end(struct process *process, struct thread *thread)
{
	static const char *const outcomes[] = {"exit 0\n", "exit 0\n", "exit 7", "signal 15\n"};

	for (int fd = 0; fd < FDS; fd++) {
		const struct file *file = process->fds[fd];

		if (!file || file->dead || !file->hold)
			continue;
		if (file->flushes && below(3))
			job_exit(process);
		else if (file->hold->outcome || file->hold->ended)
			process_close(process, fd);
		else
			thread_write(process, thread, fd, outcomes[below(4)]);
		return true;
	}
	return false;
}

bool records_act(struct process *process, struct thread *thread)
{
	if (!records_are_used())
		return false;
	const uint32_t what = below(12);

	if (what == 0)
		job_forget(process, thread);
	else if (what == 1)
		thread_open(process, thread, AT_ROOT, "jobs.json", O_RDONLY);
	else
		return what < 8 && job_end(process, thread);
	return true;
}

bool records_audit(void)
{
	if (!records_are_used() || world->records.audited == world->lives)
		return false;
	struct process *process = process_fork(NULL, 0, 1);

	world->records.audited = world->lives;
	if (process)
		thread_open(process, &process->threads[0], AT_ROOT, "jobs.json", O_RDONLY);
	return process != NULL;
}

void records_continue(struct process *process, struct thread *thread)
{
	for (int fd = 0; fd < FDS && !process->dying && thread->op == OP_NONE; fd++) {
		struct file *file = process->fds[fd];

		if (!file || !file_has_jobs(file) || file->read_by)
			continue;
		if (file->told || file->dead) {
			process_close(process, fd);
		} else {
			file->told = true;
			thread_read(process, thread, fd, true);
		}
	}
}

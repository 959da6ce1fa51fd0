/* Checks the exit codes and signals that jobs report, and those that the server takes from an opener. See judge.h. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "core/base/guard_flags.h"
#include "entry.h"
#include "judge.h"
#include "people.h"
#include "story.h"

unsigned outcome_written(const char *text)
{
	if (strncmp(text, "exit ", 5) == 0)
		return EXITED(atoi(text + 5));
	return strncmp(text, "signal ", 7) == 0 ? SIGNALLED(atoi(text + 7)) : 0;
}

void outcome_answered(const struct process *process, const struct thread *thread, int err)
{
	struct hold *hold = thread->file->hold;

	hold->written |= err == 0;
	if (err == 0 && !thread->was_lost)
		hold->outcome = outcome_written(thread->text);
	else if (err == ESTALE ? !hold->ended && !log_failed(thread->asked_ns)
			       : err != EINTR && err != ECONNABORTED)
		fail("%d reports the outcome of the %s and is told '%s'", process->pid,
			hold_shown(hold), err ? strerror(err) : "ok");
}

void outcome_opened(const struct file *file)
{
	const bool takes =
		strstr(file->text, "overdue=") && (file->flags & GUARD_FLAGS) != GUARD_FLAGS;

	if (file->flushes != takes)
		fail("%s is opened %s FLUSH", file->text, takes ? "without" : "with");
}

/* Returns the outcome that the exit of a process shows to the server, or 0. */
static unsigned outcome_shown(const struct process *process)
{
	if (!process_is_exiting(process) || process_is_hidden(process) ||
		!WIFEXITED(process->exit_code))
		return 0;
	return EXITED(WEXITSTATUS(process->exit_code));
}

void outcome_flushed(const struct process *process, const struct file *file, int err)
{
	struct hold *hold = file->hold;

	if (err != 0 && err != ECONNABORTED)
		fail("%d closes %s and is told '%s'", process->pid, file->text, strerror(err));
	if (err != 0 || hold->written)
		return;
	const unsigned shown = process->pid == hold->pid ? outcome_shown(process) : 0;

	if (hold->early_seq)
		hold->outcome = 0;
	else if (shown || (hold->outcome == EXITED(0) && !hold->wish.bind))
		hold->outcome = shown;
}

/* Returns true if a call that is not answered yet gives a hold this outcome. */
static bool is_offered(const struct hold *hold, unsigned outcome)
{
	for (size_t i = 0; i < PEOPLE; i++)
		for (unsigned t = 0; t < world->people[i].n_threads; t++) {
			const struct thread *thread = &world->people[i].threads[t];

			if (!thread->request)
				continue;
			if (hold->lease && thread->op == OP_UNLINK &&
				thread->wish.outcome == outcome &&
				wishes_meet(&thread->wish, &hold->wish))
				return true;
			if (outcome && thread->op == OP_WRITE && thread->file->hold == hold &&
				outcome_written(thread->text) == outcome)
				return true;
		}
	return false;
}

void outcome_logged(const struct log_entry *entry, const struct hold *hold)
{
	const bool pruned = strcmp(entry->event, "auto-prune") == 0;
	const unsigned outcome = entry->signal && (!pruned || entry->told)
		? SIGNALLED(entry->signal)
		: entry->exited;
	bool ok = is_offered(hold, outcome);

	if (strstr(entry->event, "-break"))
		ok = outcome == 0;
	else if (hold->lease) /* its line may be owed, or the lease was given back */
		ok |= log_failed(0) || (outcome == 0 && (hold->dropped || hold->refused));
	else /* the outcome ends with its mount, and with a server that owes the line */
		ok |= outcome == hold->outcome ||
			(outcome == 0 &&
				(hold->mount_id != world->kernel.mount_id || log_failed(0)));
	/* An early outcome replaces the exit code before its line is logged, and even if it is refused. */
	ok |= outcome == 0 && !hold->lease && !hold->written && hold->early_asked;
	if (!ok)
		fail("the %s ends with outcome %u, but its holder reported %u", hold_shown(hold),
			outcome, hold->outcome);
}

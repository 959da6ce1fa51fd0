/* Checks the exit codes and signals that jobs report. See judge.h. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "entry.h"
#include "judge.h"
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

	if (err == 0 && !thread->was_lost)
		hold->outcome = outcome_written(thread->text);
	else if (err == ESTALE ? !hold->ended && !log_failed(thread->asked_ns)
			       : err != EINTR && err != ECONNABORTED)
		fail("%d reports the outcome of the %s and is told '%s'", process->pid,
			hold_shown(hold), err ? strerror(err) : "ok");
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
	if (!ok)
		fail("the %s ends with outcome %u, but its holder reported %u", hold_shown(hold),
			outcome, hold->outcome);
}

/* See run.h. */
#include "run.h"

#include <stdio.h>
#include <string.h>

#include "core/base/outcome.h"

const char *run_state_word(enum run_state state)
{
	static const char *const words[] = {
		[RUN_RELEASED] = "released",
		[RUN_EXPIRED] = "expired",
		[RUN_BROKEN] = "broken",
		[RUN_PRUNED] = "pruned",
		[RUN_GRANTED] = "unknown",
		[RUN_OUTCOME] = "held",
		[RUN_HELD] = "held",
		[RUN_WAITING] = "waiting",
		[RUN_REFUSED] = "refused",
		[RUN_FREEZING] = "thawed",
		[RUN_FROZEN] = "frozen",
		[RUN_THAWED] = "thawed",
	};

	return words[state];
}

enum run_result run_result(const struct run *run)
{
	return run_result_decide(run->outcome, run->lost);
}

bool run_counts(const struct run *run)
{
	if (run->returned || run->counted)
		return false;
	if (run->state == RUN_OUTCOME || run->state == RUN_HELD)
		return run_result(run) == RUN_FAILED;
	return run->state < RUN_ENDS;
}

bool run_is_visitor(const struct run *run, const char *name)
{
	return names_have(run->no_run_of, name);
}

int64_t run_end_ms(const struct run *run)
{
	return run->at_ms + (run->held_ms > 0 ? run->held_ms : 0);
}

bool run_is_freeze(const struct run *run)
{
	return run->state >= RUN_FREEZING;
}

bool run_is_open(const struct run *run)
{
	return run->state == RUN_HELD || run->state == RUN_WAITING || run->state == RUN_FROZEN;
}

bool run_is_abandoned(const struct run *run)
{
	return run->state == RUN_HELD && run->lost;
}

void run_outcome(char out[RUN_WORD], const struct run *run)
{
	const char *word = run_state_word(run->state);

	if (run_is_abandoned(run))
		word = "lost";
	else if (strcmp(run->reason, "gone") == 0)
		word = "host gone";
	else if (strcmp(run->reason, "exited") == 0 || strcmp(run->reason, "reboot") == 0)
		word = run->reason;
	if (run->outcome == OUTCOME_NONE)
		snprintf(out, RUN_WORD, "%s", word);
	else
		snprintf(out, RUN_WORD, "%s %u", outcome_word(run->outcome),
			outcome_number(run->outcome));
}

void run_update(struct run *run, const struct run *later)
{
	run->state = later->state;
	run->held_ms = later->held_ms;
	run->outcome = later->outcome;
	run->lost = later->lost;
	strcpy(run->reason, later->reason);
	strcpy(run->no_run_of, later->no_run_of);
}

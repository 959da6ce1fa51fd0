/* See verdict.h. */
#include "verdict.h"

#include <stdio.h>
#include <string.h>

#include "outcome.h"

enum verdict verdict_decide(const struct job_facts *facts)
{
	if (facts->overdue && !facts->excused)
		return VERDICT_OVERDUE;
	if (facts->failed || facts->lost)
		return VERDICT_FAILED;
	if (facts->watched && facts->untold)
		return VERDICT_UNTOLD;
	if (facts->excused)
		return VERDICT_EXCUSED;
	if (!facts->ran)
		return facts->watched ? VERDICT_NEW : VERDICT_NONE;
	return facts->succeeded ? VERDICT_OK : VERDICT_UNTOLD;
}

const char *verdict_word(enum verdict verdict)
{
	static const char *const words[] = {
		[VERDICT_OVERDUE] = "overdue",
		[VERDICT_FAILED] = "failed",
		[VERDICT_EXCUSED] = "excused",
		[VERDICT_OK] = "ok",
		[VERDICT_UNTOLD] = "untold",
		[VERDICT_NEW] = "new",
		[VERDICT_NONE] = "none",
	};

	return words[verdict];
}

/* Returns a phrase that says how a run lost its lock. */
static const char *loss_text(const char *event, const char *reason)
{
	if (strcmp(reason, "gone") == 0)
		return "its host was lost or cut off, or restarted Lokt";
	if (strcmp(reason, "reboot") == 0)
		return "ended by a reboot";
	return strcmp(event, "force-break") == 0 ? "its hold was broken" : "its hold expired";
}

/* Returns what an exit code means to guard, the shell and timeout(1), after a comma, or "". */
static const char *code_meaning(uint32_t code)
{
	switch (code) {
	case 124: return ", timed out";
	case 126: return ", command cannot be run";
	case 127: return ", command not found";
	default: return "";
	}
}

void ending_spell(
	char out[ENDING_TEXT], uint32_t outcome, bool failed, const char *event, const char *reason)
{
	const uint32_t number = outcome_number(outcome);

	if (outcome == OUTCOME_NONE)
		strcpy(out, failed ? loss_text(event, reason) : "ended without an exit code");
	else if (outcome_is_signal(outcome))
		snprintf(out, ENDING_TEXT, "killed by signal %u", number);
	else
		snprintf(out, ENDING_TEXT, "exit %u%s", number, code_meaning(number));
}

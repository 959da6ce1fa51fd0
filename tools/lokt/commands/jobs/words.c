/* See words.h. */
#include "words.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "base/duration.h"
#include "base/output.h"
#include "base/user.h"
#include "cause.h"
#include "clauses.h"
#include "client/declared.h"
#include "core/base/run_result.h"

#define RUNS_TEXT 128 /* room for the marks of all runs of a record */

/* Describes a job's failure, such as "exit 3, 1h ago; failed 2 times". How the run ended comes first, since a narrow
 * terminal cuts off the rest. */
static const char *failure_text(const struct job_row *row)
{
	const int64_t failures = row->record->failures;

	if (row->last->result != LAST_FAILED)
		return failures_clause(row);
	return clauses(str("%s, %s ago", ending_clause(row), since_text(row, row->ended_ms)),
		str_if(failures > 1, "failed %" PRId64 " times", failures));
}

static const char *ack_text(const struct job_row *row)
{
	char user[USER_TEXT];

	if (!row->acked)
		return "";
	user_spell(user, row->record->watch.acked_uid);
	return str("acked by %s %s ago", user, since_text(row, row->record->watch.acked_ms));
}

static const char *use_text(const struct job_row *row)
{
	const char *running = running_clause(row);
	const char *holders = *running ? running : holders_clause(row, false);

	if (row->lost)
		holders =
			clauses(reboot_clause(row), str_if(row->lock->nholders > 1, "%s", holders));
	if (refusal_lasts(row))
		return clauses(skip_clause(row), holders);
	return clauses(holders, overlap_clause(row));
}

/* Returns the text of the column NOW for a job that is not overdue. */
static const char *now_text(const struct job_row *row)
{
	const char *past = "";

	if (job_row_is_stopped(row))
		past = clauses(
			str("signal 15, %s ago", since_text(row, row->ended_ms)), "not watched");
	else if (row->verdict == VERDICT_FAILED && row->record->failures > 0)
		past = clauses(failure_text(row), str_if(!row->record->watched, "not watched"));
	else if (row->verdict == VERDICT_UNTOLD && row->record->watched && row->record->untold)
		past = untold_clause(row);
	const char *text = clauses(ack_text(row), past,
		str_if(row->record->wants_watch, "no room for its watch"), use_text(row),
		waiters_clause(row), freeze_clause(row, false));

	if (*text)
		return text;
	if (row->record->watched)
		return str("due in %s", duration_rounded(row->record->watch.due_ms - row->now_ms));
	return str_if(row->declared, "declared for %s", declared_takers(row->declared).text);
}

/* Returns how long a job has been overdue. Returns "" if it is not overdue, or if the cause is a wrong clock. */
static const char *lateness_text(const struct job_row *row)
{
	if (row->verdict != VERDICT_OVERDUE || cause_find(row).kind == CAUSE_CLOCK)
		return "";
	return since_text(row, row->record->watch.due_ms);
}

static const char *state_text(const struct job_row *row)
{
	if (row->acked)
		return "acked";
	if (row->verdict == VERDICT_OVERDUE)
		return str_join(" ", "overdue", lateness_text(row));
	if (row->lost)
		return "lost";
	if (job_row_is_stopped(row))
		return "stopped";
	if (row->verdict == VERDICT_UNTOLD)
		return "no outcome";
	return row->verdict == VERDICT_NONE ? "-" : verdict_word(row->verdict);
}

static const char *title_text(const struct job_row *row)
{
	char user[USER_TEXT];

	if (!row->record->watched || !row->ambiguous)
		return row->name;
	user_spell(user, row->record->uid);
	return str("%s (%s)", row->name, user);
}

static const char *success_text(const struct job_row *row)
{
	if (moment_is_ahead(row, row->success_ms))
		return str("in %s", duration_coarse(row->success_ms - row->now_ms));
	if (row->success_ms)
		return str("%s ago", since_text(row, row->success_ms));
	return row->record != &no_record ? "never" : "-";
}

struct job_words job_words_of(const struct job_row *row)
{
	struct job_words words = {
		.title = title_text(row), .state = state_text(row), .last_ok = success_text(row)};

	if (row->verdict == VERDICT_OVERDUE) {
		const struct cause cause = cause_find(row);

		words.cause = cause.word;
		words.now = clauses(ack_text(row), cause.text);
	} else {
		words.now = now_text(row);
	}
	return words;
}

static const char *run_mark(char run, bool utf8)
{
	if (run == RUN_SUCCEEDED)
		return utf8 ? "·" : ".";
	if (run == RUN_FAILED)
		return utf8 ? "✗" : "x";
	return "?";
}

const char *job_runs_text(const char *runs, size_t most, bool utf8)
{
	char text[RUNS_TEXT] = "";

	for (runs += strlen(runs) - MIN(strlen(runs), most); *runs; runs++)
		text_append_whole(text, sizeof(text), "%s", run_mark(*runs, utf8));
	return str("%s", text);
}

const char *job_trouble_text(const struct job_row *row)
{
	const char *lateness = lateness_text(row), *text;

	assert(row->trouble);
	if (row->verdict == VERDICT_OVERDUE)
		text = cause_find(row).text;
	else if (row->lost)
		text = str("its run is lost, and the %s", reboot_clause(row));
	else if (row->verdict == VERDICT_UNTOLD)
		text = untold_clause(row);
	else
		text = clauses(failures_clause(row), ending_clause(row));
	if (*lateness)
		return str("%s is overdue by %s: %s", title_text(row), lateness, text);
	return str("%s is in trouble: %s", title_text(row), text);
}

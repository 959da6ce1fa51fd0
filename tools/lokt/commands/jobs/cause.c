/* Finds out why a job is overdue. Each possible cause has a function here, which describes the cause, or returns "" if it
 * does not apply. See cause.h. */
#include "cause.h"

#include <sys/param.h>
#include <time.h>

#include "base/duration.h"
#include "clauses.h"
#include "client/view/view.h"

/* Up to this age, a weekday is enough to identify a day. */
#define WEEKDAY_MS (6LL * 24 * 3600 * 1000)

/* Formats a past time in local time, as "Mon 03:00", or as a date if it is six days old or more. */
static const char *moment_text(int64_t ms, int64_t now_ms)
{
	const time_t seconds = ms / 1000;
	char text[64] = "";
	struct tm local;

	if (localtime_r(&seconds, &local))
		strftime(text, sizeof(text), now_ms - ms < WEEKDAY_MS ? "%a %H:%M" : "%Y-%m-%d",
			&local);
	return str("%s", text);
}

bool moment_is_ahead(const struct job_row *row, int64_t ms)
{
	return row->record->watched && ms - row->now_ms > row->record->watch.overdue_ms;
}

static const char *clock_text(const struct job_row *row)
{
	const int64_t start_ms = MAX(row->success_ms, row->record->watch.changed_ms);

	return str_if(moment_is_ahead(row, start_ms), "check the clock: %s is %s ahead",
		start_ms == row->success_ms ? "last success" : "its watch",
		duration_coarse(start_ms - row->now_ms));
}

/* Returns true if the holder is a run of the job. An ordinary lease does not count if the job was refused its lock
 * during that lease, because an operator has probably taken the lease to keep the job out. */
static bool holder_is_run(const struct job_row *row, const struct party *holder)
{
	return holder->state != PARTY_LEASE ||
		row->record->watch.refused_ms < stamp_ms(holder->acquired_ts);
}

static const char *running_text(const struct job_row *row)
{
	const struct party *holder = own_party(row, row->lock->holders);

	if (row->lost)
		return reboot_clause(row);
	return str_if(holder && holder_is_run(row, holder), "%s after %s",
		row->last->token == holder->token ? "failed, but still holds it" : "still running",
		duration_coarse(holder->age_ms));
}

static const char *frozen_text(const struct job_row *row)
{
	return freeze_clause(row, true);
}

static const char *waiting_text(const struct job_row *row)
{
	const struct party *waiter = own_party(row, row->lock->waiters);

	if (!waiter)
		return "";
	return clauses(
		str("waits for %s", duration_coarse(waiter->waited_ms)), holders_clause(row, true));
}

static bool still_starts(const struct job_row *row)
{
	return row->last->result != LAST_NONE &&
		row->now_ms - row->ended_ms <= row->record->watch.overdue_ms;
}

static const char *untold_text(const struct job_row *row)
{
	const bool untold = still_starts(row) && row->last->result == LAST_UNTOLD;

	return untold ? "its last run ended without an exit code" : "";
}

static const char *failing_text(const struct job_row *row)
{
	if (!still_starts(row) || row->record->failures == 0)
		return "";
	return clauses(failures_clause(row), ending_clause(row));
}

/* Describes the lock's cooldown, if it has one. The job's record omits refusals due to a cooldown, so the text cannot
 * say whether the job still tries to run. */
static const char *cooling_text(const struct job_row *row)
{
	if (!row->lock->cooldown)
		return "";
	return clauses(str("in a cooldown for %s more", left_text(row->lock->cooldown->left_ms)),
		ending_clause(row));
}

static const char *silence_text(const struct job_row *row)
{
	const int64_t began_ms = row->ended_ms - row->last->held_ms;

	if (row->last->result != LAST_NONE)
		return clauses(str("not started since %s", moment_text(began_ms, row->now_ms)),
			ending_clause(row));
	if (row->success_ms || row->record->failures > 0)
		return "not started since its import";
	return "never started";
}

struct cause cause_find(const struct job_row *row)
{
	static const struct {
		const char *word;
		const char *(*text)(const struct job_row *row);
	} causes[] = {
		[CAUSE_CLOCK] = {"clock", clock_text},
		[CAUSE_RUNNING] = {"running", running_text},
		[CAUSE_FROZEN] = {"frozen", frozen_text},
		[CAUSE_WAITING] = {"waiting", waiting_text},
		[CAUSE_SKIPPED] = {"skipped", skip_clause},
		[CAUSE_UNTOLD] = {"untold", untold_text},
		[CAUSE_FAILING] = {"failing", failing_text},
		[CAUSE_COOLDOWN] = {"cooldown", cooling_text},
		[CAUSE_NOT_STARTED] = {"not-started", silence_text},
	};

	for (enum cause_kind kind = CAUSE_CLOCK;; kind++) {
		const char *text = causes[kind].text(row);

		if (*text || kind == CAUSE_NOT_STARTED)
			return (struct cause){kind, causes[kind].word, text};
	}
}

/* Decides which outcome the warden reports, and when guard may return. See warden_parts.h. */
#include <assert.h>

#include "base/duration.h"
#include "base/output.h"
#include "client/mount/timed_call.h"
#include "core/base/outcome.h"
#include "warden_parts.h"

#define LEAVE_MS 250 /* how long guard waits for the rest of a job that was cut short */
#define EARLY_MS (TIMED_CALL_MS / 2) /* guard's wait for the early outcome to be logged */

/* The warden polls for processes that still need its descriptor. The interval doubles between these two. */
#define FIRST_INTERVAL_MS 5
#define LAST_INTERVAL_MS 250

/* Returns guard's exit code. It is never 0 if guard has begun to end the job on its own. */
static int exit_code(const struct warden *warden)
{
	const bool ended = warden->kill_ms != NEVER ||
		(warden->hold == HOLD_LOST && warden->duty->on_lost == LOST_TERM);

	if (warden->overtime)
		return CODE_OVERTIME;
	return ended && warden->code == CODE_OK ? CODE_ERROR : warden->code;
}

static uint32_t outcome_of(const struct warden *warden)
{
	if (warden->signal && !warden->overtime)
		return OUTCOME_SIGNAL + (uint32_t)warden->signal;
	if (warden->terminated && exit_code(warden) == CODE_OK)
		return OUTCOME_SIGNAL + SIGTERM;
	return OUTCOME_EXIT + (uint32_t)exit_code(warden);
}

void outcome_report(struct warden *warden, struct warden_effects *fx)
{
	assert(warden->command >= COMMAND_IN_DOUBT);
	if (warden->outcome != OUTCOME_NONE || warden->duty->reentered)
		return;
	warden->outcome = outcome_of(warden);
	EMIT(fx, DO_OUTCOME, .outcome = warden->outcome);
}

/* Returns true if the warden must keep its descriptor of the hold for as long as the job has one. The descriptor
 * serves to report a failure that --max-time or the hold's deadline may still cause. After --max-time, it keeps the
 * lock for a guard --reenter that starts late. In other cases the warden closes its descriptor early, so that the
 * release need not wait for the next descriptor_search(). */
static bool descriptor_is_needed(const struct warden *warden)
{
	const struct duty *duty = warden->duty;

	if (duty->reentered)
		return false;
	if (duty->max_time_ms != DURATION_NONE)
		return true;
	return warden->verdict.deadline_ms != NEVER && duty->on_lost != LOST_WARN &&
		!duty->renewer.lease;
}

/* Returns true if the rest of the job is known to keep the lock, by its own descriptor or by the warden's. */
static bool leftovers_keep_lock(const struct warden *warden)
{
	if (warden->verdict.state != STATE_HELD)
		return false;
	return warden->verdict.closed || warden->search_ms != NEVER ||
		warden->now_ms >= warden->early_ms;
}

/* Has the command's outcome logged before the release (see early.h), and tracks the wait for the daemon's answer. It
 * sends the request only once the remaining processes are known to keep the lock, or after LEAVE_MS. So processes that
 * end together with the command cause no extra log entry. */
static void early_tend(struct warden *warden, bool trying, struct warden_effects *fx)
{
	const bool answered =
		warden->early == EARLY_AWAITED && (!trying || warden->now_ms >= warden->early_ms);

	if (answered || warden->duty->reentered || warden->last || warden->hold == HOLD_LOST) {
		phase_set(&warden->early, EARLY_OVER);
		warden->early_ms = NEVER;
	} else if (warden->early == EARLY_UNSENT && leftovers_keep_lock(warden)) {
		EMIT(fx, DO_EARLY, .outcome = outcome_of(warden));
		phase_set(&warden->early, EARLY_AWAITED);
		warden->early_ms = warden->now_ms + EARLY_MS;
	} else if (warden->early == EARLY_UNSENT && warden->early_ms == NEVER) {
		warden->early_ms = warden->now_ms + LEAVE_MS;
	}
}

void descriptor_search(struct warden *warden, struct warden_effects *fx)
{
	warden->interval_ms = warden->interval_ms ? least(2 * warden->interval_ms, LAST_INTERVAL_MS)
						  : FIRST_INTERVAL_MS;
	warden->search_ms = warden->now_ms + warden->interval_ms;
	EMIT(fx, DO_SEARCH, .lock = descriptor_is_needed(warden));
}

void descriptor_close(struct warden *warden, struct warden_effects *fx)
{
	warden->search_ms = NEVER;
	outcome_report(warden, fx);
	EMIT(fx, DO_LET_GO);
}

void guard_leave(struct warden *warden, bool last, struct warden_effects *fx)
{
	phase_set(&warden->guard, GUARD_LEAVES);
	warden->last = last;
	if ((warden->cut_short || last) && warden->hold != HOLD_LOST)
		warden->leave_ms = warden->now_ms + (warden->cut_short ? LEAVE_MS : 0);
	else if (!warden->cut_short)
		descriptor_search(warden, fx);
}

void guard_detach(struct warden *warden, struct warden_effects *fx)
{
	if (warden->guard != GUARD_LEAVES)
		job_finish(warden, fx);
	EMIT(fx, DO_DETACH);
	EMIT(fx, DO_WARN, .report.kind = REPORT_KILLED);
	phase_set(&warden->guard, GUARD_GONE);
	warden->leave_ms = NEVER;
}

/* Returns true if the warden has no process left to wait for or to kill. */
static bool job_is_over(const struct warden *warden, const struct warden_event *event)
{
	if (event->childless || warden->hold != HOLD_LOST)
		return event->childless || (event->releasing && event->ended);
	if (warden->job == JOB_IMMUNE)
		return event->running <= warden->immune;
	/* With --on-lost term, keep waiting if --max-time is still to come, since it will end the processes that
	 * ignored SIGTERM. */
	const bool due = warden->duty->on_lost == LOST_TERM && overtime_ms(warden) != NEVER;

	return (warden->kill_ms == NEVER && !due) || event->ended;
}

/* After the command has ended, sends guard its exit code, and later lets guard exit. If the rest of the job is due to
 * be killed, guard gets the code only after those processes have ended. `over` is the result of job_is_over(); if it is
 * true, the warden exits too. */
static void guard_dismiss(struct warden *warden, bool over, struct warden_effects *fx)
{
	const bool lost = warden->hold == HOLD_LOST;
	const bool doomed = warden->kill_ms != NEVER && (warden->job != JOB_IMMUNE || lost);
	const bool kept = warden->now_ms >= warden->leave_ms && !lost &&
		(warden->job != JOB_LIVES || !warden->last);

	if (warden->guard == GUARD_WAITS && (over || !doomed)) {
		warden->stays = !over;
		TELL(fx, REPORT_ENDED, .code = exit_code(warden), .stays = warden->stays,
			.outcome = warden->outcome,
			.interrupted = warden->signal == SIGINT && warden->interrupted,
			.terminated = warden->terminated, .stuck = warden->verdict.stuck);
		phase_set(&warden->guard, GUARD_KNOWS);
	}
	if (over) {
		EMIT(fx, DO_EXIT);
	} else if (warden->guard == GUARD_LEAVES && warden->early != EARLY_AWAITED) {
		if (kept && !warden->last)
			TELL(fx, REPORT_KEPT);
		if (kept || lost || warden->verdict.closed || warden->search_ms != NEVER)
			guard_detach(warden, fx);
	}
}

void leftovers_judge(
	struct warden *warden, const struct warden_event *event, struct warden_effects *fx)
{
	const bool over = job_is_over(warden, event);

	if (over || overtime_ms(warden) == NEVER || outcome_of(warden) != OUTCOME_EXIT)
		outcome_report(warden, fx);
	if (!over)
		early_tend(warden, event->trying, fx);
	guard_dismiss(warden, over, fx);
}

/* Decides when the warden ends the job, and with which signal. See warden_parts.h. */
#include "base/duration.h"
#include "core/base/outcome.h"
#include "warden_parts.h"

#define AGAIN_MS 100  /* between two rounds of SIGKILL */
#define ASKED_MS 1000 /* from SIGTERM to SIGKILL, for a parent such as sudo */

void bystanders_spare(const struct warden *warden, struct warden_effects *fx)
{
	if (warden->command >= COMMAND_IN_DOUBT && !warden->cut_short && warden->job == JOB_LIVES &&
		warden->hold != HOLD_LOST)
		EMIT(fx, DO_SPARE,
			.nested = warden->verdict.state == STATE_HELD || warden->overtime);
}

void job_finish(struct warden *warden, struct warden_effects *fx)
{
	EMIT(fx, DO_KILL, .ask = warden->kill_ms == NEVER,
		.pause = warden->duty->init && warden->job == JOB_LIVES && !warden->last);
	phase_set(&warden->job, JOB_KILLED);
	warden->kill_ms = warden->now_ms + AGAIN_MS;
}

void survivors_note(struct warden *warden, const struct survivors *survivors)
{
	const int64_t now_ms = warden->now_ms, last_ms = warden->verdict.last_ms;

	warden->immune = survivors->count;
	warden->kill_ms = now_ms + AGAIN_MS;
	if (survivors->asked) {
		phase_set(&warden->job, JOB_ASKED);
		warden->kill_ms = last_ms > now_ms ? least(last_ms, now_ms + ASKED_MS)
						   : now_ms + JOB_RELAY_MS;
	} else if (survivors->count) {
		phase_set(&warden->job, JOB_IMMUNE);
	}
}

void job_terminate(struct warden *warden, int64_t patience_ms, struct warden_effects *fx)
{
	EMIT(fx, DO_TERMINATE);
	EMIT(fx, DO_SIGNAL, .sig = SIGCONT, .reach = REACH_NONE);
	if (patience_ms != DURATION_UNSET)
		warden->kill_ms = least(warden->kill_ms, warden->now_ms + patience_ms);
}

int64_t kill_due_ms(const struct warden *warden)
{
	const bool first = warden->kill_ms != NEVER && warden->job == JOB_LIVES;

	return first ? least(warden->kill_ms, warden->verdict.last_ms) : warden->kill_ms;
}

int64_t overtime_ms(const struct warden *warden)
{
	const struct duty *duty = warden->duty;

	if (duty->max_time_ms == DURATION_NONE || warden->overtime || warden->job != JOB_LIVES)
		return NEVER;
	return duty->granted_ms + duty->max_time_ms;
}

void overtime_begin(struct warden *warden, struct warden_effects *fx)
{
	const int64_t after_ms = warden->duty->kill_after_ms;

	warden->cut_short |= warden->guard == GUARD_WAITS;
	bystanders_spare(warden, fx);
	warden->overtime = true;
	/* Forget a failure that was already sent, so that outcome_report() sends CODE_OVERTIME in its place. */
	warden->outcome = OUTCOME_NONE;
	job_terminate(warden, after_ms == DURATION_UNSET ? KILL_AFTER_MS : after_ms, fx);
	TELL(fx, REPORT_OVERTIME);
	EMIT(fx, DO_REVIVE); /* a stopped guard would keep the lock */
}

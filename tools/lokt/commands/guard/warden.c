/* Decides what the warden does about each event, such as a signal or a lost hold. See warden.h. */
#include "warden.h"

#include <sys/wait.h>

#include "base/duration.h"
#include "base/output.h"
#include "client/mount/timed_call.h"
#include "core/base/outcome.h"
#include "warden_parts.h"

#define STOP_MS 500 /* from SIGTSTP to SIGSTOP */

struct warden warden_make(const struct duty *duty)
{
	return (struct warden){.duty = duty,
		.command = COMMAND_RUNS,
		.job = JOB_LIVES,
		.hold = HOLD_KEPT,
		.early = EARLY_UNSENT,
		.guard = GUARD_WAITS,
		.kill_ms = NEVER,
		.stop_ms = NEVER,
		.search_ms = NEVER,
		.leave_ms = NEVER,
		.early_ms = NEVER,
		.catch_up_ms = NEVER};
}

/* ---- signals ---- */

bool signal_asks_to_end(int sig)
{
	return sig == SIGTERM || sig == SIGINT || sig == SIGHUP || sig == SIGQUIT || sig == SIGPIPE;
}

/* Records that the job was told to stop. If the warden has sent a success already, it sends the corrected outcome. */
static void termination_note(struct warden *warden, struct warden_effects *fx)
{
	warden->terminated = true;
	if (warden->outcome != OUTCOME_EXIT)
		return;
	warden->outcome = OUTCOME_NONE;
	outcome_report(warden, fx);
}

/* Records a signal that asks the job to end. A signal to guard counts even if the command has ended, because after a signal to
 * the process group the command can exit before guard has passed the signal on. */
static void signal_note(
	struct warden *warden, const struct warden_event *event, struct warden_effects *fx)
{
	const struct delivery *signal = &event->signal;

	if (!event->fatal || (signal->late && signal->recipients != RECIPIENT_GUARD))
		return;
	warden->cut_short = true;
	/* The warden is in a session of its own, so the job's `kill 0` never reaches it. */
	if (event->terminates ||
		(signal->receipt.sig == SIGTERM && signal->recipients == RECIPIENT_WARDEN))
		termination_note(warden, fx);
}

/* Forwards a signal to the processes that have not received it. A signal to stop or continue goes to the whole job, and
 * any other to the command alone. After the command has ended, a signal such as SIGTERM goes to the rest of the job.
 * That happens only if it was sent to the warden, or to guard while a SIGKILL of the job is pending. */
static void signal_pass(
	struct warden *warden, const struct warden_event *event, struct warden_effects *fx)
{
	const struct delivery *signal = &event->signal;
	const int sig = signal->receipt.sig;
	const bool ends = signal->recipients & RECIPIENT_WARDEN
		? signal_asks_to_end(sig)
		: event->fatal && warden->kill_ms != NEVER;

	if (signal->recipients == RECIPIENT_COMMAND) {
		warden->interrupted |= signal->reach != REACH_NONE;
		phase_set(&warden->command, COMMAND_ENDED);
	} else if (sig == SIGTSTP || sig == SIGTTIN || sig == SIGTTOU) {
		EMIT(fx, DO_SIGNAL, .sig = SIGTSTP, .reach = signal->reach);
		warden->stop_ms = warden->now_ms + STOP_MS;
	} else if (sig == SIGCONT) {
		EMIT(fx, DO_SIGNAL, .sig = SIGCONT, .reach = signal->reach);
		EMIT(fx, DO_CHECK); /* a renewal may be overdue */
		warden->stop_ms = NEVER;
	} else if (!signal->late) {
		if (sig == SIGINT)
			warden->interrupted = signal->reach != REACH_NONE;
		/* A SIGTERM to guard alone is no `kill 0`, so it counts whoever has sent it. */
		if (sig == SIGTERM && event->fatal && signal->reach == REACH_NONE &&
			warden->command < COMMAND_IN_DOUBT)
			termination_note(warden, fx);
		EMIT(fx, DO_FORWARD, .sig = sig, .reach = signal->reach);
	} else if (ends) {
		bystanders_spare(warden, fx);
		EMIT(fx, DO_SIGNAL, .sig = sig, .reach = signal->reach);
	}
}

/* Records that the command has stopped, continued or ended; `status` is from waitpid(2). An exit code of 128+n sets
 * `cut_short` as signal n would, since a shell or another guard reports its child's death that way. SIGPIPE and 141 do
 * not count, because a pipeline under pipefail often ends so. Nor does 129, which git returns for wrong usage. */
static void command_note(struct warden *warden, int status)
{
	if (WIFSTOPPED(status) || WIFCONTINUED(status)) {
		phase_set(&warden->command, WIFSTOPPED(status) ? COMMAND_STOPPED : COMMAND_RUNS);
		return;
	}
	warden->signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
	warden->code = warden->signal ? 128 + warden->signal : WEXITSTATUS(status);
	const int sig = warden->code - 128;

	warden->cut_short |=
		sig > 0 && sig < NSIG && sig != SIGPIPE && (sig != SIGHUP || warden->signal);
	phase_set(&warden->command, warden->signal == SIGINT ? COMMAND_IN_DOUBT : COMMAND_ENDED);
}

/* ---- time ---- */

/* Records the job as failed, even if its command succeeded, because the hold was lost while other processes of the job
 * still ran. If only guard's own deadline has passed, the daemon may still have the hold, and would log the success at
 * its release. So this clears `outcome`, and the warden sends the corrected one. */
static void success_revoke(struct warden *warden)
{
	if (warden->code == CODE_OK)
		warden->code = CODE_ERROR;
	warden->outcome = OUTCOME_NONE;
}

static void hold_lose(struct warden *warden, enum hold_state state, struct warden_effects *fx)
{
	bystanders_spare(warden, fx);
	if (warden->command >= COMMAND_IN_DOUBT && warden->duty->on_lost != LOST_WARN)
		success_revoke(warden);
	if (warden->duty->on_lost == LOST_KILL)
		job_finish(warden, fx);
	else if (warden->duty->on_lost == LOST_TERM)
		job_terminate(warden, warden->duty->kill_after_ms, fx);
	phase_set(&warden->hold, HOLD_LOST);
	TELL(fx, REPORT_LOST, .state = state, .ttl_ms = warden->verdict.ttl_ms);
}

/* Acts on the hold's state: exits after a release, applies --on-lost after a loss, and reports a failed check. Returns
 * false if the caller must not run the timers now.
 *
 * If the deadline passed more than PAUSED_MS ago, the warden and its watchdog thread were probably paused. The watchdog
 * then gets PAUSED_MS to confirm the hold before it counts as lost. */
static bool hold_judge(struct warden *warden, struct warden_effects *fx)
{
	const struct verdict *verdict = &warden->verdict;
	const int64_t late_ms =
		verdict->state == STATE_HELD ? warden->now_ms - verdict->deadline_ms : -1;

	if ((late_ms > PAUSED_MS || verdict->renewed) && warden->catch_up_ms == NEVER)
		warden->catch_up_ms = warden->now_ms + PAUSED_MS;
	if (late_ms >= 0 && warden->catch_up_ms != NEVER && warden->now_ms < warden->catch_up_ms) {
		EMIT(fx, DO_CHECK);
		return false;
	}
	warden->catch_up_ms = NEVER;
	if (verdict->state == STATE_RELEASED) {
		EMIT(fx, DO_EXIT);
	} else if (verdict->state != STATE_HELD || late_ms >= 0) {
		hold_lose(warden, late_ms >= 0 ? verdict->overdue : verdict->state, fx);
	} else if (verdict->trouble && warden->hold == HOLD_KEPT) {
		phase_set(&warden->hold, HOLD_TROUBLED);
		TELL(fx, REPORT_TROUBLE, .code = verdict->trouble);
	}
	return verdict->state != STATE_RELEASED;
}

static void timers_run(struct warden *warden, struct warden_effects *fx)
{
	const int64_t now_ms = warden->now_ms;

	if (warden->stop_ms != NEVER &&
		(warden->command != COMMAND_RUNS || now_ms >= warden->stop_ms)) {
		if (warden->command == COMMAND_RUNS)
			EMIT(fx, DO_SIGNAL, .sig = SIGSTOP, .reach = REACH_NONE);
		warden->stop_ms = NEVER;
		TELL(fx, REPORT_STOPPED);
	}
	if (now_ms >= warden->search_ms)
		descriptor_search(warden, fx);
	/* Guard's exit is about to end the container, so kill the rest of the job now. The container's end would also
	 * kill each renewer, before it could release its lease. */
	if (warden->last && warden->job == JOB_LIVES && now_ms >= warden->leave_ms) {
		outcome_report(warden, fx);
		job_finish(warden, fx);
		warden->leave_ms = now_ms + TIMED_CALL_MS / 2;
	}
	if (now_ms >= overtime_ms(warden))
		overtime_begin(warden, fx);
	if (now_ms < kill_due_ms(warden))
		return;
	const bool news = warden->job == JOB_LIVES || warden->job == JOB_ASKED;

	job_finish(warden, fx);
	if (news)
		TELL(fx, REPORT_KILLED);
}

bool warden_watches(const struct warden *warden)
{
	return warden->hold != HOLD_LOST && warden->catch_up_ms == NEVER;
}

int64_t warden_deadline(const struct warden *warden)
{
	if (warden->catch_up_ms != NEVER)
		return warden->now_ms + 1;
	const int64_t leave_ms = warden->early == EARLY_AWAITED ? NEVER : warden->leave_ms;

	return least(least(least(kill_due_ms(warden), overtime_ms(warden)), warden->stop_ms),
		least(least(leave_ms, warden->search_ms), warden->early_ms));
}

void warden_step(struct warden *warden, const struct warden_event *event, int64_t now_ms,
	const struct verdict *verdict, struct warden_effects *fx)
{
	warden->now_ms = now_ms;
	warden->verdict = *verdict;
	switch (event->kind) {
	case ON_SIGNAL: signal_note(warden, event, fx); break;
	case ON_REACH: signal_pass(warden, event, fx); break;
	case ON_COMMAND: command_note(warden, event->status); break;
	case ON_LEAVING: guard_leave(warden, event->last, fx); break;
	case ON_HANGUP: guard_detach(warden, fx); break;
	case ON_TIME:
		if (!event->childless && (warden->hold == HOLD_LOST || hold_judge(warden, fx)))
			timers_run(warden, fx);
		break;
	case ON_LEFTOVERS:
		if (event->childless || warden->catch_up_ms == NEVER)
			leftovers_judge(warden, event, fx);
		break;
	case ON_KILLED: survivors_note(warden, &event->survivors); break;
	case ON_SEARCHED:
		if (!event->found)
			descriptor_close(warden, fx);
		break;
	}
	if (warden->command == COMMAND_IN_DOUBT && warden->interrupted)
		phase_set(&warden->command, COMMAND_ENDED);
}

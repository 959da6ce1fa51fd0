/* Decides what the warden does about each event, such as a signal or a lost hold. See warden.h. */
#include "warden.h"

#include <assert.h>
#include <sys/wait.h>

#include "base/duration.h"
#include "base/output.h"
#include "client/mount/timed_call.h"
#include "core/base/outcome.h"

/* ---- what all parts of a step share ---- */

/* Like warden_step(), its parts only update the warden and append effects to `fx`. */

#define EMIT(fx, ...) emit(fx, &(struct warden_effect){.kind = __VA_ARGS__})
#define TELL(fx, ...) EMIT(fx, DO_TELL, .report = {.kind = __VA_ARGS__})

static void emit(struct warden_effects *fx, const struct warden_effect *effect)
{
	assert(fx->count < sizeof(fx->list) / sizeof(*fx->list));
	fx->list[fx->count++] = *effect;
}

/* Moves one of the warden's five state machines to the state `to`, and asserts that this transition is allowed. `next`
 * lists the states that may follow each state. */
static void phase_set(enum phase *phase, enum phase to)
{
	static const unsigned next[GUARD_GONE + 1] = {
		[COMMAND_RUNS] = 1 << COMMAND_STOPPED | 1 << COMMAND_IN_DOUBT | 1 << COMMAND_ENDED,
		[COMMAND_STOPPED] = 1 << COMMAND_RUNS | 1 << COMMAND_IN_DOUBT | 1 << COMMAND_ENDED,
		[COMMAND_IN_DOUBT] = 1 << COMMAND_ENDED,
		[JOB_LIVES] = 1 << JOB_KILLED,
		[JOB_KILLED] = 1 << JOB_ASKED | 1 << JOB_IMMUNE,
		[JOB_ASKED] = 1 << JOB_KILLED,
		[JOB_IMMUNE] = 1 << JOB_KILLED,
		[HOLD_KEPT] = 1 << HOLD_TROUBLED | 1 << HOLD_LOST,
		[HOLD_TROUBLED] = 1 << HOLD_LOST,
		[EARLY_UNSENT] = 1 << EARLY_AWAITED | 1 << EARLY_OVER,
		[EARLY_AWAITED] = 1 << EARLY_OVER,
		[GUARD_WAITS] = 1 << GUARD_KNOWS | 1 << GUARD_GONE,
		[GUARD_KNOWS] = 1 << GUARD_LEAVES | 1 << GUARD_GONE,
		[GUARD_LEAVES] = 1 << GUARD_GONE,
	};

	assert(to == *phase || (next[*phase] & 1U << to));
	*phase = to;
}

/* ---- killing the job ---- */

/* Decides when the warden ends the job, and with which signal. */

#define AGAIN_MS 100  /* between two rounds of SIGKILL */
#define ASKED_MS 1000 /* from SIGTERM to SIGKILL, for a parent such as sudo */

/* If the command has exited by itself, excludes from the job the leftover processes that lack the hold's descriptor.
 *
 * A nested guard --reenter stays in the job while the hold exists. Outside the job, that guard would notice the end
 * of the hold only after the next holder has started. Once --max-time has passed, the nested guard stays in the job
 * even if the hold was broken. */
static void bystanders_spare(const struct warden *warden, struct warden_effects *fx)
{
	if (warden->command >= COMMAND_IN_DOUBT && !warden->cut_short && warden->job == JOB_LIVES &&
		warden->hold != HOLD_LOST)
		EMIT(fx, DO_SPARE,
			.nested = warden->verdict.state == STATE_HELD || warden->overtime);
}

/* Sends SIGKILL to the job, and schedules the next round. If guard is PID 1 and not about to exit, the first round
 * also pauses the whole container. Without that pause, a busy job under a CPU limit would starve the search for its
 * processes. A guard that is not PID 1 shares that limit with the job, so in a cluster's outage its kill may come too late,
 * if session_ttl is below its default of a minute. */
static void job_finish(struct warden *warden, struct warden_effects *fx)
{
	EMIT(fx, DO_KILL, .ask = warden->kill_ms == NEVER,
		.pause = warden->duty->init && warden->job == JOB_LIVES && !warden->last);
	phase_set(&warden->job, JOB_KILLED);
	warden->kill_ms = warden->now_ms + AGAIN_MS;
}

/* Records the processes that the last kill could not signal, and schedules the next SIGKILL. */
static void survivors_note(struct warden *warden, const struct survivors *survivors)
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

/* Sends SIGTERM to the job, and has it killed after `patience_ms`, unless that is DURATION_UNSET. */
static void job_terminate(struct warden *warden, int64_t patience_ms, struct warden_effects *fx)
{
	EMIT(fx, DO_TERMINATE);
	EMIT(fx, DO_SIGNAL, .sig = SIGCONT, .reach = REACH_NONE);
	if (patience_ms != DURATION_UNSET)
		warden->kill_ms = least(warden->kill_ms, warden->now_ms + patience_ms);
}

/* Returns when the job's next SIGKILL is due, or NEVER. The first SIGKILL comes no later than verdict::last_ms, even if
 * --kill-after allows more time, so that the job ends before another holder can get the lock. */
static int64_t kill_due_ms(const struct warden *warden)
{
	const bool first = warden->kill_ms != NEVER && warden->job == JOB_LIVES;

	return first ? least(warden->kill_ms, warden->verdict.last_ms) : warden->kill_ms;
}

/* Returns when the job reaches its --max-time. Returns NEVER if it has no such limit, has reached it already, or has
 * been killed. */
static int64_t overtime_ms(const struct warden *warden)
{
	const struct duty *duty = warden->duty;

	if (duty->max_time_ms == DURATION_NONE || warden->overtime || warden->job != JOB_LIVES)
		return NEVER;
	return duty->granted_ms + duty->max_time_ms;
}

/* Sends SIGTERM to a job that has reached its --max-time, and schedules its SIGKILL. */
static void overtime_begin(struct warden *warden, struct warden_effects *fx)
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

/* ---- the outcome ---- */

/* Decides which outcome the warden reports, and when guard may return. */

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

/* Returns the signal that has told the job to stop, or 0. */
static int stop_signal(const struct warden *warden)
{
	if (warden->terminated)
		return warden->terminated;
	return warden->doubts ? SIGTERM : 0;
}

static uint32_t outcome_of(const struct warden *warden)
{
	if (warden->signal && !warden->overtime)
		return OUTCOME_SIGNAL + (uint32_t)warden->signal;
	if (stop_signal(warden) && exit_code(warden) == CODE_OK)
		return OUTCOME_SIGNAL + (uint32_t)stop_signal(warden);
	return OUTCOME_EXIT + (uint32_t)exit_code(warden);
}

/* Sends the job's outcome to the daemon, unless it was sent already. It sends nothing if the job runs under an existing
 * hold (duty::reentered), because that hold belongs to somebody else, and so does its outcome. */
static void outcome_report(struct warden *warden, struct warden_effects *fx)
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

/* Has the command's outcome logged before the release, and tracks the wait for the daemon's answer. It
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

/* Searches for a reason to keep the warden's descriptor: a nested guard --reenter or, if descriptor_is_needed(), any process
 * that has the lock open. A background helper often closes the lock as it starts, so the first intervals are short. */
static void descriptor_search(struct warden *warden, struct warden_effects *fx)
{
	warden->interval_ms = warden->interval_ms ? least(2 * warden->interval_ms, LAST_INTERVAL_MS)
						  : FIRST_INTERVAL_MS;
	warden->search_ms = warden->now_ms + warden->interval_ms;
	EMIT(fx, DO_SEARCH, .lock = descriptor_is_needed(warden));
}

/* Reports the outcome, and then closes the warden's descriptor of the hold. */
static void descriptor_close(struct warden *warden, struct warden_effects *fx)
{
	warden->search_ms = NEVER;
	outcome_report(warden, fx);
	EMIT(fx, DO_LET_GO);
}

/* Records that guard is about to exit. `last` is true if that exit ends guard's container. */
static void guard_leave(struct warden *warden, bool last, struct warden_effects *fx)
{
	phase_set(&warden->guard, GUARD_LEAVES);
	warden->last = last;
	if ((warden->cut_short || last) && warden->hold != HOLD_LOST)
		warden->leave_ms = warden->now_ms + (warden->cut_short ? LEAVE_MS : 0);
	else if (!warden->cut_short)
		descriptor_search(warden, fx);
}

/* Closes the warden's connection to guard. If guard had not announced its exit, it was killed, so the job is killed
 * too. */
static void guard_detach(struct warden *warden, struct warden_effects *fx)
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
			.terminated = stop_signal(warden), .heard = warden->heard,
			.stuck = warden->verdict.stuck);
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

/* Acts on the state of the job after its command has ended. While --max-time may still turn a success into a failure, it does not
 * report that success as the hold's outcome. An outage could keep the correction from reaching the daemon. */
static void leftovers_judge(
	struct warden *warden, const struct warden_event *event, struct warden_effects *fx)
{
	const bool over = job_is_over(warden, event);

	if (over || overtime_ms(warden) == NEVER || outcome_of(warden) != OUTCOME_EXIT)
		outcome_report(warden, fx);
	if (!over)
		early_tend(warden, event->trying, fx);
	guard_dismiss(warden, over, fx);
}

/* ---- a step ---- */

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

/* If the job was told to stop after the warden has sent a success, sends the corrected outcome. */
static void success_correct(struct warden *warden, struct warden_effects *fx)
{
	if (warden->outcome != OUTCOME_EXIT || !stop_signal(warden))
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
	const int sig = signal->receipt.sig;

	if (!event->fatal || (signal->late && signal->recipients != RECIPIENT_GUARD))
		return;
	warden->cut_short = true;
	warden->heard += signal->terminates;
	if (sig == SIGTERM && signal->terminates)
		warden->doubts++;
	/* The warden is in a session of its own, so the job's `kill 0` never reaches it. */
	else if (sig == SIGTERM && signal->recipients == RECIPIENT_WARDEN)
		warden->terminated = sig;
	else if (signal->terminates && !(sig == SIGHUP && event->ignored)) /* as under nohup(1) */
		warden->terminated = sig;
	success_correct(warden, fx);
}

/* Decides whether a SIGTERM has told the job to stop, now that its reach is known. */
static void reach_note(struct warden *warden, const struct warden_event *event)
{
	const struct delivery *signal = &event->signal;
	const bool alone = signal->reach == REACH_NONE;

	warden->doubts -= signal->terminates;
	/* The command has not had this signal yet, so no handler of its own has begun to ignore it. */
	if (alone && event->ignored)
		return;
	/* A SIGTERM to guard alone is no `kill 0`, so it counts whoever has sent it. */
	if (signal->terminates || (alone && !signal->late && warden->command < COMMAND_IN_DOUBT))
		warden->terminated = SIGTERM;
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

	if (sig == SIGTERM && event->fatal)
		reach_note(warden, event);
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

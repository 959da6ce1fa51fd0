/* The parts of warden_step(). Like that function, they only update the warden and append effects to `fx`. */
#ifndef TOOLS_WARDEN_PARTS_H
#define TOOLS_WARDEN_PARTS_H

#include <assert.h>

#include "warden.h"

#define EMIT(fx, ...) emit(fx, &(struct warden_effect){.kind = __VA_ARGS__})
#define TELL(fx, ...) EMIT(fx, DO_TELL, .report = {.kind = __VA_ARGS__})

static inline void emit(struct warden_effects *fx, const struct warden_effect *effect)
{
	assert(fx->count < sizeof(fx->list) / sizeof(*fx->list));
	fx->list[fx->count++] = *effect;
}

/* Moves one of the warden's five state machines to the state `to`, and asserts that this transition is allowed. `next`
 * lists the states that may follow each state. */
static inline void phase_set(enum phase *phase, enum phase to)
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

/* ---- warden_kill.c ---- */

/* If the command has exited by itself, excludes from the job the leftover processes that lack the hold's descriptor.
 *
 * A nested guard --reenter stays in the job while the hold exists. Outside the job, that guard would notice the end
 * of the hold only after the next holder has started. Once --max-time has passed, the nested guard stays in the job
 * even if the hold was broken. */
void bystanders_spare(const struct warden *warden, struct warden_effects *fx);

/* Sends SIGKILL to the job, and schedules the next round. If guard is PID 1 and not about to exit, the first round
 * also pauses the whole container. Without that pause, a busy job under a CPU limit would starve the search for its
 * processes. A guard that is not PID 1 shares that limit with the job, so in a cluster's outage its kill may come too late,
 * if session_ttl is below its default of a minute. */
void job_finish(struct warden *warden, struct warden_effects *fx);

/* Records the processes that the last kill could not signal, and schedules the next SIGKILL. */
void survivors_note(struct warden *warden, const struct survivors *survivors);

/* Sends SIGTERM to the job, and has it killed after `patience_ms`, unless that is DURATION_UNSET. */
void job_terminate(struct warden *warden, int64_t patience_ms, struct warden_effects *fx);

/* Returns when the job's next SIGKILL is due, or NEVER. The first SIGKILL comes no later than verdict::last_ms, even if
 * --kill-after allows more time, so that the job ends before another holder can get the lock. */
int64_t kill_due_ms(const struct warden *warden);

/* Returns when the job reaches its --max-time. Returns NEVER if it has no such limit, has reached it already, or has
 * been killed. */
int64_t overtime_ms(const struct warden *warden);

/* Sends SIGTERM to a job that has reached its --max-time, and schedules its SIGKILL. */
void overtime_begin(struct warden *warden, struct warden_effects *fx);

/* ---- warden_outcome.c ---- */

/* Sends the job's outcome to the daemon, unless it was sent already. It sends nothing if the job runs under an existing
 * hold (duty::reentered), because that hold belongs to somebody else, and so does its outcome. */
void outcome_report(struct warden *warden, struct warden_effects *fx);

/* Searches for a reason to keep the warden's descriptor: a nested guard --reenter or, if descriptor_is_needed(), any process
 * that has the lock open. A background helper often closes the lock as it starts, so the first intervals are short. */
void descriptor_search(struct warden *warden, struct warden_effects *fx);

/* Reports the outcome, and then closes the warden's descriptor of the hold. */
void descriptor_close(struct warden *warden, struct warden_effects *fx);

/* Records that guard is about to exit. `last` is true if that exit ends guard's container. */
void guard_leave(struct warden *warden, bool last, struct warden_effects *fx);

/* Closes the warden's connection to guard. If guard had not announced its exit, it was killed, so the job is killed
 * too. */
void guard_detach(struct warden *warden, struct warden_effects *fx);

/* Acts on the state of the job after its command has ended. While --max-time may still turn a success into a failure, it does not
 * report that success as the hold's outcome. An outage could keep the correction from reaching the daemon. */
void leftovers_judge(
	struct warden *warden, const struct warden_event *event, struct warden_effects *fx);

#endif

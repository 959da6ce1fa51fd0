/* Checks each simulated run of guard against the promises of lokt-guard(7), without knowledge of guard's code. README.md
 * lists the main checks. */
#include <inttypes.h>
#include <sys/wait.h>

#include "base/output.h"
#include "core/base/outcome.h"
#include "world.h"

#define CATCH_UP_MS 350 /* for a warden after a pause: 250 to confirm the hold, and 100 for sudo */
#define AGAIN_MS 100    /* from one SIGKILL to the next */
#define SUDO_MS 1000    /* that sudo gets to pass SIGTERM on */
#define NOTICE_MS 1000  /* in which a break ends the job, if the daemon answers at once */
#define EARLY_MS 1000   /* in which the log has the outcome of a command whose job keeps the lock */

static struct {
	int64_t began_ms;      /* when the job began, or 0 */
	int64_t terminated_ms; /* when guard sent SIGTERM, or 0 */
	int64_t killed_ms;     /* when guard first sent SIGKILL, or 0 */
	int64_t owed_ms;       /* since when the daemon could have had an early outcome, or 0 */
	bool outlived;         /* the child has outlived the command */
	bool returned;         /* guard has returned */
	bool abandoned;        /* guard was killed before its command had ended */
	bool unconfirmed;      /* a deadline has passed before guard had a confirmation */
	bool ended;            /* guard has sent SIGTERM or SIGKILL on its own */
	bool ended_command;    /* and the command still ran */
	bool ended_rest;       /* or the command had ended, and its child still worked */
	bool overtime;         /* --max-time has cut work short */
	bool orphaned;         /* the warden has had no guard beside it that could take over */
	bool dismissed;        /* the warden has told guard that the command has ended */
	bool stays;            /* and that the rest of the job has not */
	bool lost;             /* guard has reported a loss */
	bool stopped;          /* the job was told to stop while the command ran */
	bool stopped_late;     /* or so near to its end that either outcome is right */
	int stop_signal;       /* with this signal */
	int64_t ignored_ms;    /* when guard alone got a SIGTERM that the command ignores, or 0 */
	unsigned renewals;     /* service::renewals at that time */
} seen;

static bool is_alive(enum actor who)
{
	return world.processes[who].alive;
}

static bool was_killed(enum actor who)
{
	return incident_find(FAULT_KILL, who) != NULL;
}

/* Returns true if the only fault is this one, and the daemon answers at once. */
static bool is_alone(enum fault fault)
{
	const struct incident *incidents = world.plan.incidents;

	return incidents[0].fault == FAULT_NONE && incidents[1].fault == fault &&
		world.plan.lag_ms <= 10;
}

static bool is_overtime(int64_t after_ms)
{
	const int64_t max_ms = world.plan.duty.max_time_ms;

	return max_ms != DURATION_NONE && world.granted_ms &&
		world.now_ms >= world.granted_ms + max_ms + after_ms;
}

/* Returns true if guard has no means to end the job: its warden is stopped, both are gone, or it may not signal a process. */
static bool is_helpless(void)
{
	const struct plan *plan = &world.plan;
	const struct incident *stop = incident_find(FAULT_STOP, WARDEN);

	return (stop && world.now_ms <= stop->until_ms + CATCH_UP_MS) ||
		(was_killed(WARDEN) && seen.orphaned) || (plan->sudo && !is_alive(COMMAND));
}

/* Returns true if the flags let this job continue without the lock. */
static bool may_continue(void)
{
	const struct plan *plan = &world.plan;
	const bool deaf = (is_alive(COMMAND) && plan->work[COMMAND].deaf) ||
		(is_alive(CHILD) && plan->work[CHILD].deaf);

	return plan->duty.on_lost == LOST_WARN ||
		(plan->duty.on_lost == LOST_TERM && plan->duty.kill_after_ms == DURATION_UNSET &&
			deaf);
}

static int64_t patience_ms(void)
{
	const int64_t ms = world.plan.duty.kill_after_ms;

	return ms == DURATION_UNSET ? KILL_AFTER_MS : ms;
}

static void overlap_judge(void)
{
	const struct incident *broken = incident_find(FAULT_BREAK, NOBODY);
	const int64_t after_ms =
		world.plan.duty.on_lost == LOST_TERM ? patience_ms() : SUDO_MS * world.plan.sudo;

	demand(!job_works() || !service.released || seen.lost || seen.unconfirmed ||
			(was_killed(WARDEN) && seen.orphaned),
		"the lock is released while the job works");
	if (!job_works() || is_helpless())
		return;
	demand(!is_overtime(patience_ms() + CATCH_UP_MS) || incident_find(FAULT_STOP, WARDEN) ||
			world.now_ms < seen.began_ms + patience_ms() + CATCH_UP_MS ||
			(seen.lost && world.plan.duty.on_lost == LOST_WARN),
		"the job has outlasted --max-time");
	if (!lock_is_free() || may_continue())
		return;
	demand(service.broken, "the job works, and another process can get the lock");
	demand(!is_alone(FAULT_BREAK) || world.now_ms < broken->at_ms + NOTICE_MS + after_ms,
		"the job still works long after the break");
}

/* Returns true if guard has sent SIGTERM, and owes the job a SIGKILL. */
static bool is_doomed(void)
{
	return seen.terminated_ms && world.plan.duty.kill_after_ms != DURATION_UNSET &&
		!world.plan.sudo && job_works();
}

/* Judges that a job dies with its guard, and that a process which has escaped one SIGKILL gets another. */
static void survival_judge(void)
{
	const bool paused = incident_find(FAULT_STOP, NOBODY) != NULL;

	if (!job_works() || is_helpless() || paused || world.plan.sudo)
		return;
	demand(!seen.abandoned || seen.killed_ms, "the job outlives a guard that was killed");
	demand(!seen.killed_ms || world.now_ms <= seen.killed_ms + AGAIN_MS,
		"a process of the job survives SIGKILL");
}

/* Judges what a warden that runs must have done before this millisecond. */
static void delay_judge(void)
{
	const struct incident *down = incident_find(FAULT_RESTART, NOBODY);

	if (incident_find(FAULT_STOP, NOBODY) || was_killed(NOBODY))
		return;
	demand(!is_doomed() || seen.killed_ms || world.now_ms <= seen.terminated_ms + patience_ms(),
		"the job has outlasted --kill-after");
	if (seen.lost || !is_alive(COMMAND) || !job_works())
		return;
	demand(!service.ttl_ms ||
			world.now_ms <=
				service.expiry_ms - service.ttl_ms / 10 + 2 * world.plan.lag_ms,
		"no loss is reported after nine tenths of the TTL");
	demand(!down || world.plan.holding != BY_CLUSTER_HOLD || world.plan.lag_ms > 10 ||
			world.now_ms < down->at_ms + NOTICE_MS,
		"no loss is reported after the end of the cluster's daemon");
}

/* Returns true if the command has ended, its child keeps the lock, and a daemon that answers at once lacks the outcome. */
static bool owes_early(void)
{
	const struct plan *plan = &world.plan;
	const bool ready =
		plan->lag_ms <= 10 && !plan->queue_ms && !fault_lasts(plan->incidents[0].fault);

	return ready && service.early == OUTCOME_NONE && plan->holding != BY_SUBLEASE &&
		!is_alive(COMMAND) && job_works() && is_alive(WARDEN) && !plan->container &&
		!incident_find(FAULT_STOP, WARDEN) && !seen.lost && !service_has_lost();
}

/* Judges that the outcome is logged at once. A container may end with guard, so that is before guard returns. */
static void early_judge(void)
{
	const bool returns = !is_alive(GUARD) && !seen.returned && !was_killed(GUARD);
	const struct incident *outage = &world.plan.incidents[0];

	seen.returned = !is_alive(GUARD);
	if (!owes_early())
		seen.owed_ms = 0;
	else if (!seen.owed_ms)
		seen.owed_ms = world.now_ms;
	demand(!seen.owed_ms || !returns || (outage->fault && world.now_ms >= outage->at_ms),
		"guard returns before the outcome is logged");
}

static uint32_t outcome_of(int status)
{
	return WIFSIGNALED(status) ? OUTCOME_SIGNAL + (uint32_t)WTERMSIG(status)
				   : OUTCOME_EXIT + (uint32_t)WEXITSTATUS(status);
}

/* `missed` is true if the signal may have no effect on a command that runs. */
static void stop_note(int sig, bool missed)
{
	seen.stop_signal = sig;
	seen.stopped = (is_alive(COMMAND) || !world.processes[COMMAND].born) && !missed;
	seen.stopped_late = !seen.stopped && !seen.dismissed;
}

void judge_term(void)
{
	if (world.plan.term == TERM_OWN)
		return;
	/* A signal to guard alone cannot reach a command whose work ends at this very moment. */
	const bool finishes = world.plan.term < TERM_GROUP && command_is_done();
	const bool ignores = world.plan.term < TERM_GROUP && command_is_deaf();

	stop_note(SIGTERM, finishes || ignores);
	if (ignores && job_works())
		seen.ignored_ms = world.now_ms;
}

void judge_ctrl_c(void)
{
	if (world.plan.watched)
		stop_note(SIGINT, false);
}

/* Returns true if `outcome` is right for a command that has ended with `status`. After a stop, an exit code of 0 is no success. */
static bool is_true(uint32_t outcome, int status)
{
	const bool signalled = outcome == OUTCOME_SIGNAL + (uint32_t)seen.stop_signal;

	if (status == 0 && (seen.stopped || (seen.stopped_late && signalled)))
		return signalled;
	return outcome == outcome_of(status);
}

void judge_early(uint32_t outcome)
{
	const int status = world.processes[COMMAND].status;
	const uint32_t truth = outcome_of(status);

	demand(world.plan.holding != BY_SUBLEASE, "guard reports on another's lease");
	demand(!is_alive(COMMAND), "an outcome is reported while the command runs");
	if (world.self == GUARD) {
		demand(outcome == OUTCOME_EXIT && status == 0 && !world.plan.watched &&
				(seen.stopped || seen.stopped_late),
			"guard logs a clean stop, but no service has answered SIGTERM with 0");
		return;
	}
	demand(seen.outlived || is_alive(CHILD), "a job that leaves nothing costs a request");
	demand(world.processes[CHILD].fds || !is_alone(FAULT_NONE) || seen.ended || job_works() ||
			!is_alive(CHILD) || truth > OUTCOME_EXIT + 128,
		"a process without the lock costs a request");
	demand(is_true(outcome, status) ||
			((seen.ended || is_overtime(0)) && outcome != OUTCOME_EXIT),
		"the early outcome is %" PRIu32 " after the status %d", outcome, status);
}

/* A confirmation takes a millisecond to reach the warden. Under a lease whose TTL has changed, guard knows the end less well. */
void judge_moment(void)
{
	const int64_t slack_ms = world.plan.holding == BY_SUBLEASE ? 2 * world.plan.lag_ms : 0;
	const int64_t ms = world.now_ms + slack_ms + 1;

	/* By now guard has seen that the command ignores the signal, so its success stands. */
	if (seen.ignored_ms && world.now_ms > seen.ignored_ms + 1 && is_alive(COMMAND))
		seen.stopped_late = false;
	delay_judge();
	survival_judge();
	demand(!seen.owed_ms || world.now_ms <= seen.owed_ms + EARLY_MS,
		"the job keeps the lock, and its command's outcome is not logged");
	seen.unconfirmed |= service.ttl_ms && ms >= service.renewed_ms + service.ttl_ms * 9 / 10;
	seen.unconfirmed |= service.session_ms && ms >= service.session_ms;
}

void judge_rest(void)
{
	if (is_alive(WARDEN))
		seen.orphaned = !is_alive(GUARD) || seen.dismissed;
	seen.abandoned |= was_killed(GUARD) && is_alive(COMMAND);
	seen.outlived |= is_alive(CHILD) && !is_alive(COMMAND);
	overlap_judge();
	early_judge();
	demand(!seen.lost || world.plan.holding != BY_GRACE ||
			service.renewals <= seen.renewals + 1,
		"the lease is still renewed after guard has reported its loss");
}

void judge_start(void)
{
	seen.began_ms = world.now_ms;
	demand(!lock_is_free() || service.broken || incident_find(FAULT_STOP, NOBODY),
		"the job begins, and another process can get the lock");
	demand(world.plan.holding != BY_GRACE || incident_find(FAULT_STOP, NOBODY) ||
			service.expiry_ms - world.now_ms >= world.plan.duty.grace_ms,
		"the job begins with less than its --grace");
}

void judge_ending(int sig)
{
	const bool asked = is_overtime(0) || (world.plan.container && !is_alive(COMMAND));
	const bool forced = was_killed(NOBODY) || service_has_lost() || seen.unconfirmed;

	demand(asked || forced, "the job gets signal %d, but its hold is confirmed", sig);
	demand(asked || !world.plan.gentle,
		"the job gets signal %d in an outage that it may survive", sig);
	demand(asked || was_killed(GUARD) || was_killed(WARDEN) ||
			(world.plan.duty.on_lost == LOST_KILL) == (sig == SIGKILL) ||
			seen.terminated_ms,
		"the job gets signal %d against --on-lost", sig);
	if (sig == SIGKILL && seen.terminated_ms && !world.plan.container &&
		(is_alone(FAULT_NONE) ||
			(is_alone(FAULT_BREAK) && world.plan.duty.on_lost != LOST_KILL)))
		demand(world.now_ms >= seen.terminated_ms + patience_ms(),
			"the job is killed before --kill-after");
	if (sig == SIGTERM && !seen.terminated_ms)
		seen.terminated_ms = world.now_ms;
	if (sig == SIGKILL && !seen.killed_ms)
		seen.killed_ms = world.now_ms;
	seen.overtime |= sig == SIGTERM && is_overtime(0) && job_works() && !seen.ended;
	seen.ended_command |= is_alive(COMMAND);
	seen.ended_rest |= !is_alive(COMMAND) && job_works() && !asked;
	seen.ended = true;
}

void judge_report(const struct report *report)
{
	demand(report->kind != REPORT_ENDED || !is_doomed(),
		"guard returns before the job that it ends");
	seen.dismissed |= report->kind == REPORT_ENDED;
	seen.stays |= report->stays;
	if (report->kind != REPORT_LOST)
		return;
	demand(!seen.lost, "the loss is reported twice");
	seen.lost = true;
	seen.renewals = service.renewals + (world.now_ms <= service.heard_ms + 1 ? 1000 : 0);
}

static void code_judge(int status)
{
	const int code = WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
	const int guard = world.processes[GUARD].status;
	const int got = WIFSIGNALED(guard) ? 128 + WTERMSIG(guard) : WEXITSTATUS(guard);

	if (was_killed(GUARD) || was_killed(WARDEN))
		return;
	/* If Ctrl-C has ended the command, guard ends by SIGINT too, even after --max-time. */
	if (incident_find(FAULT_CTRL_C, NOBODY) && status == SIGINT && guard == SIGINT)
		return;
	if (seen.overtime && seen.ended_command && !seen.lost)
		demand(got == CODE_OVERTIME, "guard exits with %d after --max-time", got);
	else if (seen.ended_command)
		demand(got != 0, "guard exits with 0 after it has ended the job");
	else if (!seen.ended && !seen.lost && !is_overtime(0))
		demand(got == code, "guard exits with %d, and its command with %d", got, code);
}

/* Returns true if nothing keeps guard from logging the outcome. */
static bool owes_outcome(void)
{
	const struct plan *plan = &world.plan;
	const bool outage = plan->incidents[0].fault != FAULT_NONE;

	return !was_killed(NOBODY) && !seen.lost && plan->holding != BY_SUBLEASE &&
		(plan->gentle ||
			(!outage && plan->lag_ms <= 10 && !service_has_lost() &&
				!seen.unconfirmed)) &&
		!(plan->container && outage &&
			(plan->duty.grace_ms == DURATION_UNSET ||
				(plan->holding == BY_HOLD && seen.stays)));
}

/* Returns true if the hold has ended with a release, and guard could act before that. A lost hold has no outcome. */
static bool is_concluded(void)
{
	return service.released && service.session_end_ms == NO_TIME && !was_killed(GUARD) &&
		!incident_find(FAULT_STOP, WARDEN);
}

static void outcome_judge(int status)
{
	const uint32_t truth = outcome_of(status);
	const uint32_t logged = service.outcome;

	demand(service.reports <= 1 + (unsigned)seen.lost + is_overtime(0) +
				(seen.stopped || seen.stopped_late),
		"the outcome is reported twice");
	demand(world.plan.holding != BY_SUBLEASE || !service.released,
		"guard releases another's lease");
	demand(logged != OUTCOME_NONE || !owes_outcome(), "the outcome is not logged");
	if (logged == OUTCOME_NONE || was_killed(WARDEN))
		return;
	/* If the daemon never gets the 124 of --max-time, the command's earlier failure stays the outcome. */
	const bool cut_off = !is_concluded() || world.processes[COURIER].status == SIGKILL;
	const bool stale = is_true(logged, status) && logged != OUTCOME_EXIT && cut_off;
	/* If guard is killed just as its command succeeds, the hold may end with the outcome `exit` 1. */
	const bool untold = was_killed(GUARD) && !seen.dismissed;

	if (untold && truth == OUTCOME_EXIT && logged == OUTCOME_EXIT + CODE_ERROR)
		return;
	if (seen.overtime && !seen.lost && !stale)
		demand(logged == OUTCOME_EXIT + CODE_OVERTIME, "--max-time is logged as %" PRIu32,
			logged);
	else if (!seen.ended && !seen.lost && !is_overtime(0))
		demand(is_true(logged, status), "the outcome is %" PRIu32 " after the status %d",
			logged, status);
	else
		demand(logged != OUTCOME_EXIT || (is_true(logged, status) && !seen.ended_command),
			"a failure is logged as a success");
	if (status == 0 && logged == OUTCOME_SIGNAL + SIGTERM && is_alone(FAULT_TERM) &&
		!world.plan.watched)
		demand(service.early == OUTCOME_EXIT,
			"the clean stop of a service raises an alert");
	demand(logged != OUTCOME_EXIT || !seen.ended_rest || !is_concluded(),
		"the job is logged as a success, although guard has ended the rest of it");
}

void judge_end(void)
{
	for (enum actor who = GUARD; who < PROCESSES; who++)
		demand(!is_alive(who), "%s never ends", name_of(who));
	if (!world.processes[COMMAND].born)
		return;
	code_judge(world.processes[COMMAND].status);
	outcome_judge(world.processes[COMMAND].status);
}

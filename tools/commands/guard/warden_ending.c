/* How the warden ends a job: after a lost hold, after --max-time, or when guard is killed. It also reports the outcome.
 * See warden_parts.h. */
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <syslog.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/output.h"
#include "child.h"
#include "client/request.h"
#include "client/timed_call.h"
#include "core/base/outcome.h"
#include "report.h"
#include "warden_parts.h"

#define AGAIN_MS 100     /* between two rounds of SIGKILL */
#define RESTART_MS 10000 /* an outcome waits at least this long for the next daemon */
#define ASKED_MS 1000    /* from SIGTERM to SIGKILL, for a parent such as sudo */

void warden_tell(const struct warden *warden, struct report report)
{
	char text[REPORT_TEXT];

	if (warden->parting != GUARD_GONE) {
		send(warden->channel, &report, sizeof(report), MSG_NOSIGNAL | MSG_DONTWAIT);
	} else if (report.kind != REPORT_STOPPED) {
		report_spell(text, warden->duty, &report, false);
		say("%s", text);
		syslog(LOG_WARNING, "%s", text);
	}
}

/* Returns how job.h knows the hold's descriptor. */
static const char *spec_of(const struct duty *duty, char spec[REQUEST_ROOM])
{
	request_write(duty->request, spec);
	return duty->renewer.tenure ? duty->renewer.link : spec;
}

void bystanders_spare(struct warden *warden)
{
	const struct duty *duty = warden->duty;
	char spec[REQUEST_ROOM];

	if (!warden->job.command && !warden->cut_short && !warden->killed && !warden->lost)
		job_spare(&warden->job, duty->close ? NULL : spec_of(duty, spec));
}

struct survivors job_finish(struct warden *warden)
{
	/* Under a CPU limit a busy job starves the search for its processes. One call stops the container meanwhile. */
	const bool pause = warden->duty->init && !warden->killed && !warden->last;

	if (pause)
		kill(-1, SIGSTOP);
	const struct survivors survivors = job_kill(&warden->job, warden->kill_ms == NEVER);
	const int64_t now_ms = boot_ms(), last_ms = warden->watchdog->last_ms;

	if (pause)
		kill(-1, SIGCONT);
	warden->killed = true;
	warden->asked = survivors.asked;
	warden->immune = survivors.asked ? 0 : survivors.count;
	warden->kill_ms = now_ms + AGAIN_MS;
	if (survivors.asked)
		warden->kill_ms = last_ms > now_ms ? least(last_ms, now_ms + ASKED_MS)
						   : now_ms + JOB_RELAY_MS;
	return survivors;
}

/* Sends SIGTERM to the job, and has it killed after `patience_ms`, unless that is DURATION_UNSET. */
static struct survivors job_terminate(struct warden *warden, int64_t patience_ms)
{
	const struct survivors survivors = job_ask_to_end(&warden->job);

	job_signal(&warden->job, SIGCONT, JOB_NO_GROUP);
	if (patience_ms != DURATION_UNSET)
		warden->kill_ms = least(warden->kill_ms, boot_ms() + patience_ms);
	return survivors;
}

void hold_lost(struct warden *warden, enum fate fate)
{
	const struct duty *duty = warden->duty;
	struct report report = {
		.kind = REPORT_LOST, .fate = fate, .ttl_ms = warden->watchdog->ttl_ms};

	bystanders_spare(warden);
	if (duty->on_lost == LOST_KILL)
		report.survivors = job_finish(warden);
	else if (duty->on_lost == LOST_TERM)
		report.survivors = job_terminate(warden, duty->kill_after_ms);
	warden->lost = true;
	warden->reported = false; /* the command may have succeeded, but the job has not */
	warden_tell(warden, report);
}

/* Returns when the job is out of time, or NEVER. */
static int64_t overtime_ms(const struct warden *warden)
{
	const struct duty *duty = warden->duty;

	return duty->max_time_ms == DURATION_NONE || warden->overtime || warden->killed
		? NEVER
		: duty->granted_ms + duty->max_time_ms;
}

static void overtime_begin(struct warden *warden)
{
	const int64_t after_ms = warden->duty->kill_after_ms;

	bystanders_spare(warden);
	warden->overtime = true;
	warden->cut_short |= warden->parting == GUARD_WAITS;
	warden_tell(warden,
		(struct report){.kind = REPORT_OVERTIME,
			.survivors = job_terminate(
				warden, after_ms == DURATION_UNSET ? KILL_AFTER_MS : after_ms)});
	if (warden->watchdog->guard == getppid()) /* a stopped guard would keep the lock */
		kill(getppid(), SIGCONT);
}

/* Returns when SIGKILL is due. --kill-after does not wait until another holder can get the lock. */
static int64_t kill_due_ms(const struct warden *warden)
{
	const int64_t last_ms = warden->watchdog->last_ms;

	return warden->kill_ms != NEVER && !warden->killed && last_ms < warden->kill_ms
		? last_ms
		: warden->kill_ms;
}

int64_t ending_due_ms(const struct warden *warden)
{
	return least(kill_due_ms(warden), overtime_ms(warden));
}

void ending_run(struct warden *warden)
{
	if (boot_ms() >= overtime_ms(warden))
		overtime_begin(warden);
	if (boot_ms() < kill_due_ms(warden))
		return;
	if (warden->killed && !warden->asked)
		job_finish(warden);
	else
		warden_tell(warden,
			(struct report){.kind = REPORT_KILLED, .survivors = job_finish(warden)});
}

int exit_code(const struct warden *warden)
{
	if (warden->overtime)
		return CODE_OVERTIME;
	return warden->kill_ms != NEVER && warden->code == CODE_OK ? CODE_ERROR : warden->code;
}

bool outcome_is_open(const struct warden *warden)
{
	char spec[REQUEST_ROOM];

	return !warden->reported && !warden->duty->reentered && overtime_ms(warden) != NEVER &&
		job_has_lock(&warden->job, spec_of(warden->duty, spec));
}

/* The hold of --reenter is an ancestor's, and so is its outcome. */
void outcome_report(struct warden *warden, bool final)
{
	const struct duty *duty = warden->duty;
	const uint32_t outcome = warden->signal && !warden->overtime
		? OUTCOME_SIGNAL + (uint32_t)warden->signal
		: OUTCOME_EXIT + (uint32_t)exit_code(warden);

	if (warden->reported || duty->reentered || (!final && overtime_ms(warden) != NEVER))
		return;
	warden->reported = true;
	if (duty->renewer.tenure)
		duty->renewer.tenure->outcome = outcome;
	else
		watchdog_report(warden->watchdog, outcome);
}

/* Tries until this daemon or the next has the outcome. A daemon that only hangs takes it through the descriptor. That is closed
 * once the mount is dead, unless the daemon is so old that it would then end the hold without waiting for the outcome. */
static _Noreturn void courier_run(const struct warden *warden)
{
	const int64_t grace_ms = warden->duty->grace_ms, start_ms = boot_ms();
	const int64_t until_ms = start_ms + (grace_ms > RESTART_MS ? grace_ms : RESTART_MS);

	inheritance_drop();
	close(warden->channel);
	do {
		watchdog_deliver(warden->watchdog);
		if (warden->watchdog->orphan && warden->watchdog->awaited)
			hold_drop(&warden->watchdog->hold);
	} while (warden->watchdog->undelivered && boot_ms() < until_ms && retry_nap(start_ms));
	_exit(0);
}

/* Guard's end closes the channel. Without guard the wait has a limit of its own. */
void outcome_await(const struct warden *warden)
{
	const struct watchdog *watchdog = warden->watchdog;
	const bool hopeless = warden->lost && watchdog_stuck(watchdog);
	struct pollfd fds[] = {{watchdog->news, POLLIN, 0}, {warden->channel, 0, 0}};
	eventfd_t count;

	while (!hopeless && watchdog_is_reporting(watchdog) && !fds[1].revents &&
		poll(fds, 2, warden->channel < 0 ? TIMED_CALL_MS : -1) != 0)
		eventfd_read(watchdog->news, &count);
	if ((watchdog->undelivered || watchdog_is_reporting(watchdog)) && !watchdog->closed &&
		fork() == 0)
		courier_run(warden);
}

bool ending_is_done(const struct warden *warden)
{
	if (warden->childless || !warden->lost)
		return warden->childless || (warden->job.release_ms && job_has_ended(&warden->job));
	if (warden->immune)
		return job_running(&warden->job, 0).count <= warden->immune;
	/* --max-time also ends what has survived the SIGTERM of a lost hold. */
	const bool due = warden->duty->on_lost == LOST_TERM && overtime_ms(warden) != NEVER;

	return (warden->kill_ms == NEVER && !due) || job_has_ended(&warden->job);
}

/* Runs the warden's main loop, which feeds events to warden_step() and carries out the actions that it returns. While the
 * job runs, this loop never calls the mount and never prints, since either could block past a deadline. */
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/output.h"
#include "client/mount/request.h"
#include "client/mount/timed_call.h"
#include "client/proc/process.h"
#include "core/base/outcome.h"
#include "courier.h"
#include "duty.h"
#include "reenter.h"
#include "report.h"
#include "warden.h"
#include "warden_log.h"

/* ---- the early outcome ---- */

/* Asks the daemon to log a command's outcome before the lock is released. The warden sends this "early outcome" when the
 * command has ended but its descendants keep the lock. In a cluster the request waits for etcd, so it gets its own
 * thread, where it cannot delay the renewals and checks of the hold.
 *
 * If guard later kills those descendants, the hold normally ends with `exit` 124 or 1. But the log keeps the command's own
 * outcome if they all hide their descriptors in /proc. It may also keep it if the command had failed, because replacing that
 * failure takes a second report, which may never reach the daemon during an outage. That run is recorded as failed either way. */

struct early {
	const struct duty *duty;
	const struct watchdog *watchdog; /* supplies the mount and the lock's name */
	uint32_t outcome;
	/* True until the first attempt to send the outcome to the daemon has returned. The eventfd watchdog::news then
	 * becomes readable. */
	_Atomic bool trying;
};

#define RETRY_MS 250

/* Asks the daemon once to log the early outcome. Returns false if that failed and a retry may succeed. */
static bool attempt(const struct early *early)
{
	const struct watchdog *watchdog = early->watchdog;
	const int err = hold_report_early(
		&early->duty->hold, &watchdog->mount, watchdog->name, early->outcome);

	return err == 0 || err == ESTALE || err == EPERM || err == EINVAL || err == EROFS;
}

static void *early_run(void *data)
{
	struct early *early = data;
	bool done = attempt(early);

	early->trying = false;
	eventfd_write(early->watchdog->news, 1);
	while (!done) {
		usleep(RETRY_MS * 1000);
		done = attempt(early);
	}
	return NULL;
}

/* Starts a thread that asks the daemon to log `outcome` now. The thread retries until the daemon has answered or the
 * process ends, and prints nothing. */
static void early_start(struct early *early, uint32_t outcome)
{
	pthread_t thread;

	early->outcome = outcome;
	early->trying = true;
	if (pthread_create(&thread, NULL, early_run, early) != 0)
		early->trying = false;
}

/* ---- the loop ---- */

#define LOOK_MS 200 /* between two looks at whether the command has begun to ignore SIGHUP */

#define STEP(loop, ...) step(loop, &(struct warden_event){.kind = __VA_ARGS__})

struct loop {
	struct warden warden;
	const struct duty *duty;
	struct watchdog *watchdog;
	struct job job;
	struct relay relay;
	struct early early;
	int channel, signals;        /* the socket to guard, or -1 once guard is gone; a signalfd */
	pid_t groups[REACH_ALL + 1]; /* the `group` for job_signal(), for each enum reach */
	const char *spec;            /* identifies the hold's descriptor, see job_has_lock() */
	char marker[MARKER_TEXT];    /* the memfd that a nested guard --reenter has open */
	bool childless;
	/* When to look whether the command ignores SIGHUP, or NEVER; and whether the last look has found that it does not. */
	int64_t look_ms;
	bool hears_hangup;
};

/* Sends a report to guard. If guard is gone, prints the report and writes it to the system log instead, except for
 * REPORT_STOPPED. */
static void report_send(const struct loop *loop, struct report report, struct survivors survivors)
{
	char text[REPORT_TEXT];

	report.survivors = report.kind == REPORT_KEPT ? job_running(&loop->job, loop->relay.witness)
						      : survivors;
	if (loop->channel >= 0) {
		send(loop->channel, &report, sizeof(report), MSG_NOSIGNAL | MSG_DONTWAIT);
	} else if (report.kind != REPORT_STOPPED) {
		report_spell(text, loop->duty, &report, false);
		warden_log(text);
	}
}

/* The results of carrying out the effects of one warden_step(). */
struct results {
	struct survivors survivors; /* those that the last SIGTERM or SIGKILL could not reach */
	bool killed, searched, found;
};

static void kill_do(struct loop *loop, const struct warden_effect *effect, struct results *results)
{
	if (effect->pause)
		kill(-1, SIGSTOP);
	results->survivors = job_kill(&loop->job, effect->ask);
	results->killed = true;
	if (effect->pause)
		kill(-1, SIGCONT);
}

static void search_do(const struct loop *loop, bool lock, struct results *results)
{
	results->searched = true;
	results->found =
		job_has_memfd(loop->marker) || (lock && job_has_lock(&loop->job, loop->spec));
}

static void channel_close(struct loop *loop)
{
	inheritance_drop();
	close(loop->channel);
	loop->channel = -1;
	loop->watchdog->guard = 0;
}

static void signal_hear(struct loop *loop, struct order order, enum recipient recipient);

/* Waits until guard says that it is about to exit, if it knows of the command's end and has not said so yet. After a SIGTERM to the
 * process group, the whole job can end before guard has passed that signal on, so this may still correct the outcome. If
 * guard was told that the job outlives its command, it has closed its descriptor of the hold when this returns. */
static void leaving_await(struct loop *loop)
{
	struct order order;

	while (loop->warden.guard == GUARD_KNOWS &&
		recv(loop->channel, &order, sizeof(order), 0) > 0 && order.sig)
		signal_hear(loop, order, RECIPIENT_GUARD);
}

/* Forks the courier, after waiting up to PAUSED_MS for the other threads to be idle. A fork during their work copies a
 * half-changed watchdog and locked mutexes, such as those of AddressSanitizer's malloc(3). `delivered` is true if the daemon
 * has the outcome already. */
static void courier_start(struct loop *loop, bool delivered)
{
	const int64_t until_ms = boot_ms() + PAUSED_MS;

	while ((loop->early.trying || !watchdog_halt(loop->watchdog)) && boot_ms() < until_ms)
		usleep(1000);
	if (fork() == 0) {
		if (delivered) /* guard returns when the channel closes, so free the lock first */
			hold_drop(&loop->watchdog->hold);
		close(loop->channel);
		courier_run(loop->watchdog, loop->duty->grace_ms);
	}
}

/* Ends the warden, after waiting until the daemon has the job's outcome. If the daemon hangs, the wait ends when guard
 * exits, or after a time limit if guard is already gone. If the outcome is still undelivered, a courier (see courier.h)
 * is forked to keep trying. A courier is also forked to confirm a release that guard will not see. */
static _Noreturn void loop_exit(struct loop *loop)
{
	const struct watchdog *watchdog = loop->watchdog;
	const bool hopeless = loop->warden.hold == HOLD_LOST && loop->warden.verdict.stuck;
	const bool alone =
		watchdog->awaited && (loop->warden.stays || loop->warden.guard == GUARD_GONE);
	struct pollfd fds[] = {{watchdog->news, POLLIN, 0}, {loop->channel, 0, 0}};
	eventfd_t count;

	relay_stop(&loop->relay);
	if (alone || loop->warden.outcome == OUTCOME_EXIT)
		leaving_await(loop);
	while (!hopeless && watchdog_is_reporting(watchdog) && !fds[1].revents &&
		poll(fds, 2, loop->channel < 0 ? TIMED_CALL_MS : -1) != 0)
		eventfd_read(watchdog->news, &count);
	warden_log_flush();
	/* Read `undelivered` second, because the watchdog thread sets it before watchdog_is_reporting() turns false. */
	const bool delivered = !watchdog_is_reporting(watchdog) && !watchdog->undelivered;

	if (!delivered || alone)
		courier_start(loop, delivered);
	/* Close the renewer's pipe before the exit closes the socket to guard. Guard then calls renewer_await() at
	 * once, and the renewer must find this end of the pipe closed. */
	if (loop->duty->renewer.lease && !watchdog_verdict(watchdog).closed)
		close(loop->duty->hold.fd);
	_exit(0);
}

static void effect_do(
	struct loop *loop, const struct warden_effect *effect, struct results *results)
{
	const pid_t group = loop->groups[effect->reach];
	struct job *job = &loop->job;

	switch (effect->kind) {
	case DO_SIGNAL: job_signal(job, effect->sig, group); break;
	case DO_FORWARD: job_signal_command(job, effect->sig, group); break;
	case DO_TERMINATE: results->survivors = job_ask_to_end(job); break;
	case DO_KILL: kill_do(loop, effect, results); break;
	case DO_SPARE:
		job_spare(job, loop->duty->close ? NULL : loop->spec,
			effect->nested ? loop->marker : NULL);
		break;
	case DO_SEARCH: search_do(loop, effect->lock, results); break;
	case DO_TELL:
	case DO_WARN:
		if (effect->kind == DO_TELL || results->survivors.count)
			report_send(loop, effect->report, results->survivors);
		break;
	case DO_CHECK: watchdog_wake(loop->watchdog); break;
	case DO_OUTCOME: watchdog_report(loop->watchdog, effect->outcome); break;
	case DO_EARLY: early_start(&loop->early, effect->outcome); break;
	case DO_LET_GO: watchdog_let_go(loop->watchdog); break;
	case DO_REVIVE:
		if (loop->watchdog->guard == getppid())
			kill(getppid(), SIGCONT);
		break;
	case DO_DETACH: channel_close(loop); break;
	case DO_EXIT: loop_exit(loop);
	}
}

/* Passes an event to warden_step(), and carries out the effects that it returns. The result of a kill or a search is
 * then passed in as a further event. */
static void step(struct loop *loop, const struct warden_event *event)
{
	const struct verdict verdict = watchdog_verdict(loop->watchdog);
	struct warden_effects fx = {0};
	struct results results = {0};

	warden_step(&loop->warden, event, boot_ms(), &verdict, &fx);
	for (size_t i = 0; i < fx.count; i++)
		effect_do(loop, &fx.list[i], &results);
	if (results.killed)
		STEP(loop, ON_KILLED, .survivors = results.survivors);
	if (results.searched)
		STEP(loop, ON_SEARCHED, .found = results.found);
}

bool signal_is_fatal(int sig)
{
	struct sigaction action;

	return signal_asks_to_end(sig) && sigaction(sig, NULL, &action) == 0 &&
		action.sa_handler != SIG_IGN;
}

/* Completes an ON_SIGNAL or ON_REACH, and steps it. */
static void signal_step(struct loop *loop, struct warden_event event)
{
	const int sig = event.signal.receipt.sig;

	event.fatal = signal_is_fatal(sig);
	/* A hangup has reached the command already, and its handler may have begun by ignoring further ones. */
	event.ignored = event.fatal && !(sig == SIGHUP && loop->hears_hangup) &&
		job_command_ignores(&loop->job, sig);
	step(loop, &event);
}

static void signal_hear(struct loop *loop, struct order order, enum recipient recipient)
{
	const struct delivery signal = {
		.receipt = {order.sig, order.sender, boot_ms(), order.delayed},
		.recipients = recipient,
		.late = !loop->job.command,
		.terminates = order.terminates};

	signal_step(loop, (struct warden_event){.kind = ON_SIGNAL, .signal = signal});
	relay_hear(&loop->relay, &signal);
}

/* Handles all pending messages from guard, and the closing of its socket. ECONNRESET only means that guard closed the
 * socket with a report unread, so reading continues, to get guard's last messages. */
static void orders_read(struct loop *loop)
{
	struct order order;
	ssize_t len;

	while ((len = recv(loop->channel, &order, sizeof(order), MSG_DONTWAIT)) > 0 ||
		(len < 0 && errno == ECONNRESET))
		if (len > 0 && order.sig)
			signal_hear(loop, order, RECIPIENT_GUARD);
		else if (len > 0)
			STEP(loop, ON_LEAVING, .last = order.last);
	if (len == 0 || errno != EAGAIN)
		STEP(loop, ON_HANGUP);
}

static void children_reap(struct loop *loop)
{
	int status;
	pid_t pid;

	while ((pid = waitpid(-1, &status, WNOHANG | WUNTRACED | WCONTINUED | __WALL)) > 0) {
		if (pid == loop->relay.witness)
			relay_reaped(&loop->relay, status);
		if (pid != loop->job.command)
			continue;
		STEP(loop, ON_COMMAND, .status = status);
		if (loop->warden.command >= COMMAND_IN_DOUBT)
			loop->job.command = 0;
		if (loop->warden.command == COMMAND_IN_DOUBT)
			signal_hear(loop, (struct order){.sig = SIGINT, .sender = SENDER_ANY},
				RECIPIENT_COMMAND);
	}
	loop->childless = pid < 0;
}

/* Reads the warden's pending signals, reaps its children, and forwards each signal once it is known which processes
 * have received it already (see relay.h). It ignores signals that the warden caused itself, such as SIGPIPE from
 * writing a message. After the command has ended, it kills the witness (see witness.h) once no other child is left. */
static void signals_read(struct loop *loop)
{
	struct signalfd_siginfo info;
	struct delivery signal;

	while (read(loop->signals, &info, sizeof(info)) == sizeof(info))
		if (info.ssi_signo != SIGCHLD && (pid_t)info.ssi_pid != getpid())
			signal_hear(loop,
				(struct order){
					.sig = (int)info.ssi_signo, .sender = (pid_t)info.ssi_pid},
				RECIPIENT_WARDEN);
	children_reap(loop);
	while (relay_next(&loop->relay, &signal))
		signal_step(loop, (struct warden_event){.kind = ON_REACH, .signal = signal});
	if (loop->warden.command == COMMAND_ENDED && loop->relay.witness &&
		job_children(&(struct job){0}) <= 1) {
		relay_stop(&loop->relay);
		children_reap(loop);
	}
}

static void loop_turn(struct loop *loop)
{
	const int64_t due_ms = least(warden_deadline(&loop->warden), loop->look_ms),
		      rest = least(due_ms - boot_ms(), 1000);
	struct pollfd fds[] = {{loop->channel, POLLIN, 0}, {loop->signals, POLLIN, 0},
		{loop->watchdog->news, POLLIN, 0}, {loop->relay.channel, POLLIN, 0},
		{warden_watches(&loop->warden) ? loop->watchdog->timer : -1, POLLIN, 0}};
	eventfd_t count;

	poll(fds, 5, due_ms == NEVER ? -1 : rest > 0 ? (int)rest : 0);
	if (fds[0].revents)
		orders_read(loop);
	signals_read(loop);
	if (boot_ms() >= loop->look_ms) {
		loop->hears_hangup = !job_command_ignores(&loop->job, SIGHUP);
		loop->look_ms =
			loop->hears_hangup && loop->job.command ? boot_ms() + LOOK_MS : NEVER;
	}
	if (fds[2].revents)
		eventfd_read(loop->watchdog->news, &count);
	STEP(loop, ON_TIME, .childless = loop->childless);
	if (loop->warden.command == COMMAND_ENDED)
		STEP(loop, ON_LEFTOVERS, .childless = loop->childless,
			.ended = job_has_ended(&loop->job), .releasing = loop->job.release_ms != 0,
			.trying = loop->early.trying,
			.running = loop->warden.job == JOB_IMMUNE ? job_running(&loop->job, 0).count
								  : 0);
}

/* Starts the witness, the command and the watchdog thread. The command waits until launch::gate is closed. Returns 0 or
 * an errno.
 *
 * The warden also leaves guard's session. SIGKILL to guard's process group then misses the warden, and the kernel does
 * not count the warden as a parent that could continue that group if it is stopped. */
static int loop_begin(struct loop *loop, const struct launch *launch)
{
	const struct duty *duty = loop->duty;
	const bool passes = !duty->close && (!duty->reentered || duty->renewer.token);
	sigset_t set;

	sigfillset(&set);
	sigprocmask(SIG_SETMASK, &set, NULL);
	/* If SIGCHLD is ignored, the exit code is lost. */
	sigaction(SIGCHLD, &(struct sigaction){.sa_handler = SIG_DFL}, NULL);
	/* The witness comes first, so that pgrep -n finds the command. */
	relay_start(&loop->relay, duty->request->names, duty->argv);
	if (prctl(PR_SET_CHILD_SUBREAPER, 1) < 0 ||
		(loop->signals = signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK)) < 0 ||
		(loop->job.command = child_start(duty->argv, passes ? duty->hold.fd : -1, launch)) <
			0)
		return errno;
	prctl(PR_SET_NAME, PROCESS_WARDEN);
	setsid();
	loop->watchdog->guard = getppid();
	return watchdog_start(loop->watchdog);
}

_Noreturn void warden_run(const struct duty *duty, struct watchdog *watchdog,
	const struct launch *launch, int channel)
{
	char spec[REQUEST_ROOM];
	struct loop loop = {.warden = warden_make(duty),
		.duty = duty,
		.watchdog = watchdog,
		.early = {.duty = duty, .watchdog = watchdog},
		.channel = channel,
		.look_ms = duty->may_hang_up ? boot_ms() + LOOK_MS : NEVER,
		.spec = duty->renewer.lease ? duty->renewer.link : spec,
		.groups = {[REACH_NONE] = JOB_NO_GROUP,
			[REACH_GROUP] = getpgrp(),
			[REACH_ALL] = JOB_ALL},
		.relay.channel = -1};
	const int err = loop_begin(&loop, launch);

	request_write(duty->request, spec);
	marker_name(loop.marker, duty->hold.token);
	if (err) {
		say("cannot start %s: %s", duty->argv[0], strerror(err));
		/* Kill the waiting command, since the warden's exit would close the gate's pipe and let it start. */
		if (loop.job.command > 0 && kill(loop.job.command, SIGKILL) == 0)
			waitpid(loop.job.command, NULL, 0);
		report_send(&loop, (struct report){.kind = REPORT_ENDED, .unstarted = true},
			(struct survivors){0});
		loop_exit(&loop);
	}
	/* Closing both ends frees the two descriptors that a search for the job's processes needs. */
	close(launch->gate[0]);
	close(launch->gate[1]);
	for (;;)
		loop_turn(&loop);
}

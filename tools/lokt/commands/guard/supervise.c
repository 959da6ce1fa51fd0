/* See supervise.h. */
#include "supervise.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/output.h"
#include "client/cluster.h"
#include "client/mount/name.h"
#include "client/proc/process.h"
#include "core/base/outcome.h"
#include "courier.h"
#include "keyboard.h"
#include "report.h"
#include "client/mount/request.h"
#include "client/mount/timed_call.h"
#include "tail.h"
#include "warden.h"

#define STUCK_MS 500 /* a warden that takes longer to close its descriptor waits for the daemon */
#define AGAIN_MS 20  /* between two rounds of SIGKILL */
#define LAST_TRY_MS 500 /* for the outcome, after an outage as long as the grace */
#define CLEAN_EXIT_MS (TIMED_CALL_MS / 2) /* how long clean_exit_note() waits for the daemon */

struct supervisor {
	struct duty *duty;
	struct job job; /* counts only after the warden's death */
	pid_t warden;
	int channel, signals;
	int stop;     /* the signal that stops guard once the job has stopped; 0: none */
	bool hurried; /* guard has had a signal that asks it to end */
	/* How many orders with order::terminates guard has sent, and the signal of the last one. */
	unsigned terminations;
	int terminated;
	struct keyboard keyboard; /* only for a job with --overdue-after */
};

static void order_send(const struct supervisor *supervisor, struct order order)
{
	send(supervisor->channel, &order, sizeof(order), MSG_NOSIGNAL);
}

/* Returns the value for order::terminates. Many programs reload after SIGHUP, and an interactive one goes on after Ctrl-C. So those
 * signals count only if they come from the terminal, and the job is watched. */
static bool signal_terminates(
	const struct supervisor *supervisor, const struct signalfd_siginfo *info)
{
	const int sig = (int)info->ssi_signo;

	if (!signal_is_fatal(sig))
		return false;
	if (sig == SIGTERM)
		return !job_may_have_sent((pid_t)info->ssi_pid, info->ssi_uid);
	return supervisor->duty->request->overdue_ms &&
		keyboard_has_sent(&supervisor->keyboard, info);
}

static void signals_pass(struct supervisor *supervisor)
{
	struct signalfd_siginfo info;
	sigset_t pending;
	const bool delayed = sigpending(&pending) == 0 && sigismember(&pending, SIGCONT);

	while (read(supervisor->signals, &info, sizeof(info)) == sizeof(info)) {
		const int sig = (int)info.ssi_signo;

		if ((pid_t)info.ssi_pid ==
			getpid()) /* SIGPIPE, after a message that nobody reads */
			continue;
		const bool terminates = signal_terminates(supervisor, &info);

		if (terminates) {
			supervisor->terminations++;
			supervisor->terminated = sig;
		}
		supervisor->hurried |= signal_asks_to_end(sig);
		if (sig == SIGTSTP || sig == SIGTTIN || sig == SIGTTOU)
			supervisor->stop = sig;
		else if (sig == SIGCONT)
			supervisor->stop = 0;
		order_send(supervisor,
			(struct order){sig, (pid_t)info.ssi_pid, delayed, false, terminates});
	}
}

/* Lets a blocked signal take its effect on guard. */
static void signal_suffer(int sig)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, sig);
	raise(sig);
	sigprocmask(SIG_UNBLOCK, &set, NULL);
	sigprocmask(SIG_BLOCK, &set, NULL);
}

/* Stops guard, unless it was continued meanwhile. The kernel does not stop an orphaned process group; then no SIGCONT comes,
 * and guard continues the job itself. */
static void guard_stop(struct supervisor *supervisor)
{
	sigset_t set;

	signals_pass(supervisor);
	if (!supervisor->stop)
		return;
	signal_suffer(supervisor->stop);
	supervisor->stop = 0;
	if (sigpending(&set) == 0 && !sigismember(&set, SIGCONT))
		order_send(supervisor, (struct order){.sig = SIGCONT, .sender = getpid()});
}

static void report_handle(struct supervisor *supervisor, const struct report *report)
{
	char text[REPORT_TEXT];

	if (report->kind == REPORT_LOST)
		supervisor->duty->replicated = false;
	if (report->kind == REPORT_STOPPED) {
		guard_stop(supervisor);
	} else {
		report_spell(text, supervisor->duty, report, true);
		say("%s", text);
	}
	if (report->kind == REPORT_TROUBLE ||
		(report->kind == REPORT_LOST && report->state == STATE_GRACE_EXPIRED))
		mount_blindness_say(supervisor->duty->mount);
}

/* Runs until the command has ended, and fills in that report. Returns false if the warden has died. */
static bool command_await(struct supervisor *supervisor, struct report *report)
{
	struct pollfd fds[] = {{supervisor->channel, POLLIN, 0}, {supervisor->signals, POLLIN, 0}};

	for (;;) {
		if (poll(fds, 2, -1) < 1)
			continue;
		if (fds[1].revents)
			signals_pass(supervisor);
		if (!fds[0].revents)
			continue;
		const ssize_t len = recv(supervisor->channel, report, sizeof(*report), 0);

		if (len < 0 && errno == ECONNRESET) /* it left an order unread; reports follow */
			continue;
		if (len != sizeof(*report) || report->kind == REPORT_ENDED)
			return len == sizeof(*report);
		report_handle(supervisor, report);
	}
}

/* Waits until the warden has closed the channel, and with it all that it need not keep. Returns false if a cluster's daemon
 * hangs. A warden that is stopped would look the same, so guard continues it and waits again. */
static bool warden_part(struct supervisor *supervisor, bool stays, bool cluster)
{
	struct pollfd channel = {supervisor->channel, POLLIN, 0};
	const int patience_ms = supervisor->duty->replicated ? TIMED_CALL_MS : STUCK_MS;
	struct report report;

	if (stays) {
		signals_pass(supervisor);
		hold_drop(&supervisor->duty
				   ->hold); /* so the warden sees at once if no other has it */
	}
	order_send(supervisor,
		(struct order){.last = stays && process_container_end() == CONTAINER_ENDS});
	supervisor->stop = 0;
	for (;;) {
		while (poll(&channel, 1, cluster ? patience_ms : -1) == 0)
			if (process_state(supervisor->warden) != 'T' ||
				kill(supervisor->warden, SIGCONT) < 0)
				return false;
		if (recv(channel.fd, &report, sizeof(report), 0) != sizeof(report))
			break;
		report_handle(supervisor, &report);
	}
	if (!stays)
		waitpid(supervisor->warden, NULL, 0);
	return true;
}

/* Reaps the children that have ended. Returns false if no child is left. */
static bool children_reap(void)
{
	pid_t pid;

	while ((pid = waitpid(-1, NULL, WNOHANG | __WALL)) > 0)
		continue;
	return pid == 0;
}

/* For timed_call(): reports that the job of a hold was killed. */
static char *kill_report(const void *context)
{
	const struct duty *duty = context;
	char name[NAME_MAX + 1];

	name_first(name, sizeof(name), duty->request->names);
	const int err = hold_report(&duty->hold, OUTCOME_SIGNAL + SIGKILL);

	close(duty->hold.fd);
	if (err)
		hold_report_token(&duty->hold, duty->mount, name, OUTCOME_SIGNAL + SIGKILL);
	return strdup("");
}

/* For timed_call(): has the command's exit code 0 logged before the release. */
static char *clean_exit_report(const void *context)
{
	const struct duty *duty = context;
	char name[NAME_MAX + 1];

	name_first(name, sizeof(name), duty->request->names);
	hold_report_early(&duty->hold, duty->mount, name, OUTCOME_EXIT);
	return strdup("");
}

/* Handles a command that has exited with 0, in case it was told to stop. The warden then reports that signal as the outcome, even
 * if it learns of it only after it has sent `end`.
 *
 * A service ends like this at each restart, which must raise no alert. So guard has the exit code 0 logged first, and the daemon
 * then leaves the hold out of lokt_jobs_failed_total. A job with --overdue-after is no service, and is counted. */
static void clean_exit_note(const struct supervisor *supervisor, struct report *end)
{
	const struct duty *duty = supervisor->duty;

	if (!end->terminated && end->heard < supervisor->terminations)
		end->terminated = supervisor->terminated;
	if (!end->terminated)
		return;
	if (end->outcome == OUTCOME_EXIT)
		end->outcome = OUTCOME_SIGNAL + (uint32_t)end->terminated;
	if (!duty->request->overdue_ms && !duty->reentered && !end->stuck)
		free(timed_call_with(CLEAN_EXIT_MS, -1, clean_exit_report, duty));
}

/* Ends the job after the warden's death, which has made its processes guard's children. Returns the exit code. */
static int job_take_over(struct supervisor *supervisor)
{
	const struct duty *duty = supervisor->duty;
	struct job *job = &supervisor->job;
	struct report report = {.kind = REPORT_KILLED};

	waitpid(supervisor->warden, NULL, 0);
	sigaction(
		SIGCHLD, &(struct sigaction){.sa_handler = SIG_DFL}, NULL); /* see job_children() */
	report.survivors = job_kill(job, true);
	if (report.survivors.asked)
		usleep(JOB_RELAY_MS * 1000);
	say("%s: the process that watched the hold has died", duty->request->names);
	report_handle(supervisor, &report);
	while (children_reap() && !job_has_ended(job)) {
		usleep(AGAIN_MS * 1000);
		job_kill(job, false);
	}
	if (!duty->reentered && duty->renewer.lease)
		duty->renewer.lease->outcome = OUTCOME_SIGNAL + SIGKILL;
	else if (!duty->reentered)
		free(timed_call_with(TIMED_CALL_MS, duty->hold.fd, kill_report, duty));
	return 128 + SIGKILL;
}

/* From here on guard passes on every signal, and inherits the job if the warden dies. Returns 0 or an errno. */
static int supervisor_prepare(struct supervisor *supervisor, struct launch *launch)
{
	siginfo_t child;
	sigset_t set;

	sigfillset(&set);
	sigdelset(&set, SIGCHLD);
	sigprocmask(SIG_BLOCK, &set, NULL);
	if (waitid(P_ALL, 0, &child, WEXITED | WNOHANG | WNOWAIT) ==
		0) /* as after `a & exec lokt` */
		job_spare(&supervisor->job, NULL, NULL);
	if (prctl(PR_SET_CHILD_SUBREAPER, 1) < 0 || pipe2(launch->gate, O_CLOEXEC) < 0 ||
		(supervisor->signals = signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK)) < 0)
		return errno;
	return 0;
}

/* Starts the warden. Returns 0 or an errno. */
static int supervisor_start(
	struct supervisor *supervisor, struct watchdog *watchdog, struct launch *launch)
{
	const int err = supervisor_prepare(supervisor, launch);
	int ends[2];

	if (err)
		return err;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0 ||
		(supervisor->warden = fork()) < 0)
		return errno;
	if (supervisor->warden == 0) {
		close(ends[0]);
		warden_run(supervisor->duty, watchdog, launch, ends[1]);
	}
	close(ends[1]);
	supervisor->channel = ends[0];
	close(launch->gate[0]);
	close(launch->gate[1]);
	return 0;
}

/* Notes what the command inherits. From here on, a message that nobody reads does not end guard. */
static void launch_note(struct launch *launch)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, SIGPIPE);
	sigaddset(&set, SIGXFSZ);
	sigprocmask(SIG_BLOCK, &set, &launch->mask);
	sigaction(SIGCHLD, NULL, &launch->chld);
}

/* Returns true while a child of guard tries to bring the outcome to the daemon: the renewer, or a courier. */
static bool outcome_is_pending(const struct supervisor *supervisor)
{
	const struct renewer *renewer = &supervisor->duty->renewer;

	if (renewer->lease)
		return waitpid(renewer->pid, NULL, WNOHANG) == 0;
	return children_reap() && job_children(&supervisor->job) > 0;
}

/* The end of the container would kill that child, and --retry would repeat a good job. So guard outlasts the outage, for up to
 * its --grace or until it is asked to end. Returns true if it has. */
static bool outage_outlast(struct supervisor *supervisor, enum container_end least_end)
{
	const struct duty *duty = supervisor->duty;
	const int64_t until_ms = boot_ms() + duty->grace_ms + LAST_TRY_MS;

	if (duty->grace_ms == DURATION_UNSET || !outcome_is_pending(supervisor) ||
		process_container_end() < least_end)
		return false;
	while (!supervisor->hurried && boot_ms() < until_ms) {
		poll(&(struct pollfd){supervisor->signals, POLLIN, 0}, 1, AGAIN_MS);
		signals_pass(supervisor);
		if (!outcome_is_pending(supervisor))
			return true;
	}
	return false;
}

/* Releases a cluster's hold, and waits until the other hosts can see that. `parted` is false if the warden still has it. */
static void release_await(struct supervisor *supervisor, bool parted)
{
	struct duty *duty = supervisor->duty;
	bool seen = parted;

	hold_drop(&duty->hold);
	if (parted && duty->renewer.lease)
		seen = renewer_await(&duty->renewer) ||
			outage_outlast(supervisor, CONTAINER_MAY_END);
	else if (parted)
		seen = cluster_await_release(duty->mount, duty->request->names, duty->hold.token) ==
			0;
	if (!seen)
		say("%s: etcd has not confirmed the release yet; other hosts may still see the "
		    "lock as held",
			duty->request->names);
}

/* Releases a single host's hold. If the daemon has ended before it logged that, a courier reports the outcome again. */
static void release_confirm(
	struct supervisor *supervisor, struct watchdog *watchdog, uint32_t outcome)
{
	watchdog->outcome = watchdog->sent = outcome;
	supervisor->duty->hold.fd = -1; /* the watchdog has the same one */
	courier_close(watchdog);
	if (watchdog->undelivered && !outcome_is_pending(supervisor) && fork() == 0)
		courier_run(watchdog, supervisor->duty->grace_ms);
	outage_outlast(supervisor, CONTAINER_ENDS);
}

void duty_finish(struct duty *duty)
{
	hold_drop(&duty->hold);
	if (!duty->replicated && !duty->renewer.lease)
		mount_settle(duty->mount); /* a release, and not the death of a holder */
}

/* supervise_prepare() fills these in for supervise_run(). */
static struct {
	struct watchdog watchdog;
	struct launch launch;
} prepared;

int supervise_prepare(const struct duty *duty)
{
	launch_note(&prepared.launch);
	const int err = watchdog_init(&prepared.watchdog, duty->mount, duty->request->names,
		&duty->hold, duty->renewer.lease);

	if (err) /* or a further attempt would note the wrong mask */
		sigprocmask(SIG_SETMASK, &prepared.launch.mask, NULL);
	return err;
}

int supervise_run(struct duty *duty)
{
	struct watchdog *const watchdog = &prepared.watchdog;
	static struct supervisor supervisor;
	struct report end = {0};
	struct tail tail = {.from = tail_size()};
	bool parted = true;
	int err;

	supervisor.duty = duty;
	if (duty->request->overdue_ms)
		supervisor.keyboard = keyboard_find();
	duty->may_hang_up = supervisor.keyboard.count > 0;
	duty->init = getpid() == 1;
	if ((err = supervisor_start(&supervisor, watchdog, &prepared.launch))) {
		say("cannot start %s: %s", duty->argv[0], strerror(err));
		return CODE_ERROR;
	}
	duty->replicated = watchdog->cluster && !duty->reentered;
	const bool reported = command_await(&supervisor, &end);

	if (!reported)
		end = (struct report){.kind = REPORT_ENDED, .code = job_take_over(&supervisor)};
	tail.to = tail_size(); /* before the release, so the next run has not written yet */
	if (end.code == CODE_OK && !end.unstarted)
		clean_exit_note(&supervisor, &end);
	if (reported)
		parted = warden_part(&supervisor, end.stays, watchdog->cluster);
	if (duty->replicated)
		release_await(&supervisor, parted);
	if (end.unstarted)
		return CODE_ERROR;
	const bool hangs = !parted || (watchdog->cluster && end.stuck);

	if (watchdog->awaited && !end.stays && end.outcome != OUTCOME_NONE)
		release_confirm(&supervisor, watchdog, end.outcome);
	else if (!hangs) /* else any further call to the mount would hang too */
		duty_finish(duty);
	if (end.code != CODE_OK && !hangs && !duty->reentered)
		tail_keep(duty, tail);
	/* A shell ends its script after Ctrl-C only if its child has died of SIGINT. It continues after the exit code 130. */
	if (end.interrupted)
		signal_suffer(SIGINT);
	_exit(end.code);
}

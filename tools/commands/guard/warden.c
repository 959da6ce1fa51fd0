/* See warden.h. Its main thread never calls the mount and never writes to a pipe, so nothing can make it miss a deadline. */
#include "warden.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/output.h"
#include "client/process.h"
#include "report.h"
#include "client/request.h"

#define NEVER WATCHDOG_NEVER
#define STOP_PATIENCE_MS 500 /* from SIGTSTP to SIGSTOP */
#define AGAIN_MS 100         /* between two rounds of SIGKILL */

/* Times are milliseconds of CLOCK_BOOTTIME. */
struct warden {
	const struct duty *duty;
	struct watchdog *watchdog;
	struct job job;
	int channel, signals; /* -1: guard is gone; a signalfd */
	pid_t group;          /* guard's process group */
	enum {
		GUARD_WAITS,  /* for REPORT_ENDED */
		GUARD_KNOWS,  /* it has that, and passes on its last signals */
		GUARD_LEAVES, /* it waits for the channel to close */
		GUARD_GONE,
	} parting;
	int code;        /* of the command, once it has ended */
	bool stopped;    /* the command is */
	bool childless;  /* the whole job has ended */
	bool cut_short;  /* the command did not end by itself */
	bool troubled;   /* REPORT_TROUBLE was sent */
	bool lost;       /* REPORT_LOST was sent */
	bool killed;     /* the job has had a first round of SIGKILL */
	unsigned immune; /* how many processes the last round did not reach */
	int64_t kill_ms; /* when the next round is due, or NEVER */
	int64_t stop_ms; /* when a job that is told to stop gets SIGSTOP, or NEVER */
};

/* Closes what guard's caller passed on, so that no pipe, terminal, folder or other lock is kept. Those descriptors are the
 * ones without FD_CLOEXEC. Messages may still go to a regular file. */
static void inheritance_drop(void)
{
	const int null = open("/dev/null", O_RDWR | O_CLOEXEC);
	DIR *folder = opendir("/proc/self/fd");
	const struct dirent *entry;
	struct stat messages;

	dup2(null, STDIN_FILENO);
	dup2(null, STDOUT_FILENO);
	if (fstat(STDERR_FILENO, &messages) < 0 || !S_ISREG(messages.st_mode))
		dup2(null, STDERR_FILENO);
	while (folder && (entry = readdir(folder))) {
		const int fd = (int)strtol(entry->d_name, NULL, 10);

		if (fd > STDERR_FILENO && fcntl(fd, F_GETFD) == 0)
			close(fd);
	}
	if (folder)
		closedir(folder);
	close(null);
	if (chdir("/") < 0)
		say("cannot change to /: %s", strerror(errno));
}

static void guard_part(struct warden *warden)
{
	inheritance_drop();
	close(warden->channel);
	warden->channel = -1;
	warden->parting = GUARD_GONE;
	warden->watchdog->guard = 0;
}

/* Sends a report to guard. Without guard it goes to the system log. */
static void tell(const struct warden *warden, struct report report)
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

/* Once the command has ended by itself, processes without the descriptor are left alone. */
static void bystanders_spare(struct warden *warden)
{
	char spec[REQUEST_ROOM];

	request_write(warden->duty->request, spec);
	if (!warden->job.command && !warden->cut_short && !warden->killed && !warden->lost)
		job_spare(&warden->job, spec);
}

static struct survivors job_finish(struct warden *warden)
{
	const struct survivors survivors = job_kill(&warden->job);

	warden->killed = true;
	warden->immune = survivors.count;
	warden->kill_ms = boot_ms() + AGAIN_MS;
	return survivors;
}

/* Returns true if `sig` asks the job to end. It does not if guard's caller ignores it, as nohup(1) does. */
static bool is_fatal(int sig)
{
	struct sigaction action;

	return (sig == SIGTERM || sig == SIGINT || sig == SIGHUP || sig == SIGQUIT) &&
		sigaction(sig, NULL, &action) == 0 && action.sa_handler != SIG_IGN;
}

/* Passes a signal on. The whole job stops and continues; other signals are for the command. */
static void signal_pass(struct warden *warden, int sig, bool shared)
{
	const pid_t command = warden->job.command, group = shared ? warden->group : JOB_NO_GROUP;

	warden->cut_short |= is_fatal(sig);
	if (sig == SIGTSTP || sig == SIGTTIN || sig == SIGTTOU) {
		job_signal(&warden->job, SIGTSTP, group);
		warden->stop_ms = boot_ms() + STOP_PATIENCE_MS;
	} else if (sig == SIGCONT) {
		job_signal(&warden->job, SIGCONT, group);
		warden->stop_ms = NEVER;
		watchdog_wake(warden->watchdog); /* a renewal may be overdue */
	} else if (command && (!shared || getpgid(command) != group)) {
		kill(command, sig);
	} else if (!command && warden->parting == GUARD_WAITS && is_fatal(sig)) {
		job_signal(&warden->job, sig, group); /* guard waits for --kill-after */
	}
}

static void guard_killed(struct warden *warden)
{
	const struct survivors survivors = job_finish(warden);

	guard_part(warden);
	if (survivors.count)
		tell(warden, (struct report){.kind = REPORT_KILLED, .survivors = survivors});
}

static void order_follow(struct warden *warden, const struct order *order)
{
	if (order->sig) {
		signal_pass(warden, order->sig, order->shared);
		return;
	}
	warden->parting = GUARD_LEAVES;
	if (!warden->cut_short)
		watchdog_let_go(warden->watchdog);
}

/* ECONNRESET says that guard left a report unread. Its last orders follow. */
static void orders_read(struct warden *warden)
{
	struct order order;
	ssize_t len;

	while ((len = recv(warden->channel, &order, sizeof(order), MSG_DONTWAIT)) > 0 ||
		(len < 0 && errno == ECONNRESET))
		if (len > 0)
			order_follow(warden, &order);
	if (len < 0 && errno == EAGAIN)
		return;
	if (warden->parting == GUARD_LEAVES)
		guard_part(warden);
	else
		guard_killed(warden);
}

/* Handles signals to the warden itself, as from `pkill lokt`. systemd sends its own to each process of a service. */
static void signals_read(struct warden *warden)
{
	struct signalfd_siginfo info;

	while (read(warden->signals, &info, sizeof(info)) == sizeof(info)) {
		const int sig = (int)info.ssi_signo;

		if (sig == SIGCHLD || process_is_named(info.ssi_pid, "systemd"))
			continue;
		if (warden->job.command) {
			signal_pass(warden, sig, false);
		} else if (sig != SIGUSR1 && sig != SIGUSR2) {
			bystanders_spare(warden);
			job_signal(&warden->job, sig, JOB_NO_GROUP);
		}
	}
}

/* A shell, or another guard, passes on the death of its own child as the exit code 128+n. */
static void command_note(struct warden *warden, int status)
{
	warden->stopped = WIFSTOPPED(status);
	if (WIFSTOPPED(status) || WIFCONTINUED(status))
		return;
	warden->job.command = 0;
	warden->code = WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
	warden->cut_short |= warden->code > 128 && warden->code < 128 + NSIG;
}

static void children_reap(struct warden *warden)
{
	int status;
	pid_t pid;

	while ((pid = waitpid(-1, &status, WNOHANG | WUNTRACED | WCONTINUED | __WALL)) > 0)
		if (pid == warden->job.command)
			command_note(warden, status);
	warden->childless = pid < 0;
}

static void hold_lost(struct warden *warden, enum fate fate)
{
	const struct duty *duty = warden->duty;
	struct report report = {
		.kind = REPORT_LOST, .fate = fate, .ttl_ms = warden->watchdog->ttl_ms};

	bystanders_spare(warden);
	if (duty->on_lost == LOST_KILL) {
		report.survivors = job_finish(warden);
	} else if (duty->on_lost == LOST_TERM) {
		report.survivors = job_signal(&warden->job, SIGTERM, JOB_NO_GROUP);
		job_signal(&warden->job, SIGCONT, JOB_NO_GROUP);
	}
	if (duty->kill_after_ms != DURATION_UNSET && !warden->killed)
		warden->kill_ms = boot_ms() + duty->kill_after_ms;
	warden->lost = true;
	tell(warden, report);
}

static void hold_judge(struct warden *warden)
{
	const enum fate fate = warden->lost ? FATE_HELD : watchdog_verdict(warden->watchdog);
	const int trouble = warden->watchdog->trouble;

	if (fate == FATE_RELEASED)
		_exit(0);
	if (fate != FATE_HELD) {
		hold_lost(warden, fate);
	} else if (trouble && !warden->troubled && !warden->lost) {
		warden->troubled = true;
		tell(warden, (struct report){.kind = REPORT_TROUBLE, .code = trouble});
	}
}

/* Returns when SIGKILL is due. --kill-after does not wait until another holder can get the lock. */
static int64_t kill_due_ms(const struct warden *warden)
{
	const int64_t last_ms = warden->watchdog->last_ms;

	return warden->kill_ms != NEVER && !warden->killed && last_ms < warden->kill_ms
		? last_ms
		: warden->kill_ms;
}

static void timers_run(struct warden *warden)
{
	const bool stopped = warden->stopped || !warden->job.command;

	if (warden->stop_ms != NEVER && (stopped || boot_ms() >= warden->stop_ms)) {
		if (!stopped)
			job_signal(&warden->job, SIGSTOP, JOB_NO_GROUP);
		warden->stop_ms = NEVER;
		tell(warden, (struct report){.kind = REPORT_STOPPED});
	}
	if (boot_ms() < kill_due_ms(warden))
		return;
	if (warden->killed)
		job_finish(warden);
	else
		tell(warden,
			(struct report){.kind = REPORT_KILLED, .survivors = job_finish(warden)});
}

/* Returns true if nothing is left to do, once the command has ended. */
static bool is_done(const struct warden *warden)
{
	if (warden->childless || !warden->lost)
		return warden->childless;
	return warden->kill_ms == NEVER ||
		((warden->immune || warden->job.spared.count) &&
			job_count(&warden->job) <= warden->immune);
}

/* Lets guard return, once the command has ended. A job that has to end must do so first, and has not succeeded. */
static void guard_dismiss(struct warden *warden)
{
	const bool done = is_done(warden), doomed = warden->kill_ms != NEVER;
	const int code = doomed && warden->code == CODE_OK ? CODE_ERROR : warden->code;

	if (warden->parting == GUARD_WAITS && (done || !doomed)) {
		tell(warden,
			(struct report){.kind = REPORT_ENDED,
				.code = code,
				.stays = !done,
				.stuck = watchdog_stuck(warden->watchdog)});
		warden->parting = GUARD_KNOWS;
	}
	if (done)
		_exit(0);
	if (warden->parting == GUARD_LEAVES &&
		(warden->cut_short || warden->lost || warden->watchdog->closed))
		guard_part(warden);
}

static void events_wait(struct warden *warden)
{
	const int64_t kill_ms = kill_due_ms(warden);
	const int64_t due_ms = kill_ms < warden->stop_ms ? kill_ms : warden->stop_ms;
	const int64_t rest = due_ms - boot_ms() < 1000 ? due_ms - boot_ms() : 1000;
	struct pollfd fds[] = {{warden->channel, POLLIN, 0}, {warden->signals, POLLIN, 0},
		{warden->watchdog->news, POLLIN, 0},
		{warden->lost ? -1 : warden->watchdog->timer, POLLIN, 0}};
	eventfd_t count;

	poll(fds, 4, due_ms == NEVER ? -1 : rest > 0 ? (int)rest : 0);
	if (fds[0].revents)
		orders_read(warden);
	if (fds[1].revents) {
		signals_read(warden);
		children_reap(warden);
	}
	if (fds[2].revents)
		eventfd_read(warden->watchdog->news, &count);
}

/* Starts the command behind its gate, and leaves guard's session. SIGKILL to guard's group then misses the warden, and the
 * warden does not count as the parent that could continue a stopped group. Returns 0 or an errno. */
static int warden_begin(struct warden *warden, const struct launch *launch)
{
	static const int heard[] = {SIGCHLD, SIGINT, SIGQUIT, SIGTERM, SIGHUP, SIGUSR1, SIGUSR2};
	sigset_t set;

	sigfillset(&set);
	sigprocmask(SIG_SETMASK, &set, NULL);
	sigemptyset(&set);
	for (size_t i = 0; i < sizeof(heard) / sizeof(heard[0]); i++)
		sigaddset(&set, heard[i]);
	if (prctl(PR_SET_CHILD_SUBREAPER, 1) < 0 ||
		(warden->signals = signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK)) < 0 ||
		(warden->job.command =
				child_start(warden->duty->argv, warden->duty->hold.fd, launch)) < 0)
		return errno;
	prctl(PR_SET_NAME, PROCESS_WARDEN);
	setsid();
	warden->watchdog->guard = getppid();
	return watchdog_start(warden->watchdog);
}

_Noreturn void warden_run(const struct duty *duty, struct watchdog *watchdog,
	const struct launch *launch, int channel)
{
	struct warden warden = {.duty = duty,
		.watchdog = watchdog,
		.channel = channel,
		.group = getpgrp(),
		.kill_ms = NEVER,
		.stop_ms = NEVER};
	const int err = warden_begin(&warden, launch);

	if (err) {
		say("cannot start %s: %s", duty->argv[0], strerror(err));
		tell(&warden, (struct report){.kind = REPORT_ENDED, .code = CODE_ERROR});
		_exit(0);
	}
	close(launch->gate[1]);
	for (;;) {
		events_wait(&warden);
		if (!warden.childless) {
			hold_judge(&warden);
			timers_run(&warden);
		}
		if (!warden.job.command)
			guard_dismiss(&warden);
	}
}

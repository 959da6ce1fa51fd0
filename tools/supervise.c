/* See supervise.h. */
#include "supervise.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "cluster.h"
#include "duration.h"
#include "history.h"
#include "json.h"
#include "mount.h"
#include "output.h"
#include "refusal.h"
#include "user.h"

/* The signals that guard handles itself. The command gets them as it would without guard. */
static const int heard[] = {SIGINT, SIGQUIT, SIGTERM, SIGHUP, SIGUSR1, SIGUSR2, SIGWINCH, SIGTSTP,
	SIGTTIN, SIGTTOU, SIGCONT};

#define HEARD (sizeof(heard) / sizeof(heard[0]))

/* Opens the descriptors for signals and for the timer of renewals. Returns 0 or an errno. */
static int job_listen(struct job *job, const sigset_t *set)
{
	int64_t third = job->hold.ttl_ms / 3 > 0 ? job->hold.ttl_ms / 3 : 1;
	struct itimerspec often = {.it_interval = {third / 1000, third % 1000 * 1000000}};

	often.it_value = often.it_interval;
	job->signals = signalfd(-1, set, SFD_CLOEXEC | SFD_NONBLOCK);
	job->timer = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
	if (job->signals < 0 || job->timer < 0 ||
		(job->hold.ttl_ms && !job->cluster &&
			timerfd_settime(job->timer, 0, &often, NULL) < 0))
		return errno;
	return 0;
}

/* Starts the command with the original signal mask. From then on, guard handles its own signals. */
static int job_start(struct job *job, char **argv)
{
	struct sigaction chld, normal = {.sa_handler = SIG_DFL};
	sigset_t set, mask;
	int err;

	sigemptyset(&set);
	for (size_t i = 0; i < HEARD; i++)
		sigaddset(&set, heard[i]);
	sigprocmask(SIG_BLOCK, &set, &mask);
	sigaction(SIGCHLD, &normal, &chld); /* if it is ignored, the exit code is lost */
	err = job_listen(job, &set);
	if (err == 0)
		err = child_start(&job->child, argv, job->hold.fd, &mask, &chld);
	if (err == 0 && job->cluster && (err = watchdog_start(&job->watchdog)) != 0)
		child_kill_all(&job->child);
	if (err)
		say("%s: %s", argv[0], strerror(err));
	return err;
}

/* Describes how the hold was lost, from the log. The log has it already, because everything is logged first. */
static void loss_spell(const struct job *job, char *out, size_t room)
{
	int64_t token = (int64_t)job->hold.token;
	cJSON *broken = history_last(job->mount, "force-break", NULL, "token", token);
	cJSON *stale =
		broken ? NULL : history_last(job->mount, "stale-break", NULL, "token", token);
	cJSON *cluster = job->cluster ? cluster_read(job->mount) : NULL;
	const cJSON *host = cluster_host(cluster, json_int(broken, "by_host_id", 0));
	char ttl[DURATION_TEXT], user[USER_TEXT];

	duration_spell(ttl, job->hold.ttl_ms);
	user_spell(user, json_int(broken, "by_uid", -1));
	if (broken)
		snprintf(out, room, "broken by %s (pid %" PRId64 "%s%.64s)", user,
			json_int(broken, "by_pid", 0), host ? " on " : "", json_text(host, "name"));
	else if (stale)
		snprintf(out, room, "not renewed within %s", ttl);
	else if (job->cluster)
		snprintf(out, room, "this host was cut off, or the hold expired or was broken");
	else
		snprintf(out, room, "it expired or was broken");
	cJSON_Delete(cluster);
	cJSON_Delete(broken);
	cJSON_Delete(stale);
}

/* Acts on the loss of the hold. `err` is as from watchdog_verdict(). */
static void job_lost(struct job *job, int err)
{
	static const char *const what[] = {"its command was killed", "its command was sent SIGTERM",
		"its command continues without it"};
	char how[256];

	job->lost = true;
	if (job->on_lost == LOST_KILL)
		child_kill_all(&job->child);
	if (job->on_lost == LOST_TERM) {
		child_signal_all(&job->child, SIGTERM);
		child_signal_all(&job->child, SIGCONT);
	}
	if (err == ESTALE)
		loss_spell(job, how, sizeof(how));
	else
		strcpy(how,
			err == ENOTCONN ? "the daemon has ended"
					: "this host's session was not confirmed in time");
	say("%s: the hold is lost (%s); %s", job->names, how, what[job->on_lost]);
}

/* Renews the hold. After a restart of the whole daemon its descriptor is dead, but the new mount keeps the hold. */
static int job_renew(struct job *job)
{
	const int64_t now = monotonic_ms();
	int err = hold_renew(&job->hold);
	char name[NAME_MAX + 1];

	if (err != ENOTCONN)
		return err;
	snprintf(name, sizeof(name), "%.*s", (int)strcspn(job->names, "+"), job->names);
	err = hold_renew_name(job->mount, name, job->hold.ttl_ms);
	if (err == 0)
		job->hold.since_ms = now;
	return err;
}

/* Acts on the result of hold_confirm() or hold_look(). An error that leaves open whether the hold is lost counts as a
 * loss once the TTL has passed since the hold was last confirmed. */
static void job_judge(struct job *job, int err)
{
	int64_t ttl = job->hold.ttl_ms;

	if (job->lost)
		return;
	if (err == ESTALE || (err && ttl && monotonic_ms() - job->hold.since_ms >= ttl)) {
		job_lost(job, ESTALE);
	} else if (err && !job->warned) {
		job->warned = true;
		say("%s: cannot check the hold: %s", job->names, strerror(err));
	}
}

static void job_judge_watchdog(struct job *job)
{
	const int err = job->lost ? 0 : watchdog_verdict(&job->watchdog);

	if (err)
		job_lost(job, err);
}

/* Stops the command, then guard itself. When guard is continued, so is the command, if the hold still exists. */
static void job_stop(struct job *job, int sig)
{
	sigset_t set;

	child_stop(&job->child);
	sigemptyset(&set);
	sigaddset(&set, sig);
	raise(sig);
	sigprocmask(SIG_UNBLOCK, &set, NULL); /* guard stops here */
	sigprocmask(SIG_BLOCK, &set, NULL);
	if (job->cluster) {
		watchdog_check(&job->watchdog);
		job_judge_watchdog(job);
	} else {
		job_judge(job, hold_confirm(&job->hold));
	}
	if (!job->lost || job->on_lost != LOST_KILL)
		child_signal_all(&job->child, SIGCONT);
}

/* Returns true if the terminal has sent this signal to the command too, because it is still in our process group. */
static bool signal_shared(const struct job *job, const struct signalfd_siginfo *info)
{
	return info->ssi_code == SI_KERNEL && getpgid(job->child.pid) == getpgrp();
}

static void job_signals(struct job *job)
{
	struct signalfd_siginfo info;

	while (read(job->signals, &info, sizeof(info)) == sizeof(info)) {
		int sig = (int)info.ssi_signo;

		if (sig == SIGTSTP || sig == SIGTTIN || sig == SIGTTOU)
			job_stop(job, sig);
		else if (sig == SIGCONT)
			child_signal_all(&job->child, SIGCONT);
		else if (!signal_shared(job, &info))
			child_signal(&job->child, sig);
	}
}

/* Watches all four descriptors. It avoids poll(2), which sends a request to the daemon each time, and hangs if the daemon
 * does. */
static int job_watch(const struct job *job)
{
	const int fds[] = {job->child.pidfd, job->signals, job->timer};
	struct epoll_event event = {.events = EPOLLET, .data.fd = job->hold.fd};
	int epoll = epoll_create1(EPOLL_CLOEXEC);

	if (job->cluster)
		event = (struct epoll_event){
			.events = EPOLLIN | EPOLLET, .data.fd = job->watchdog.timer};
	if (epoll < 0 || epoll_ctl(epoll, EPOLL_CTL_ADD, event.data.fd, &event) < 0)
		return -1;
	for (int i = 0; i < 3; i++) {
		event = (struct epoll_event){.events = EPOLLIN, .data.fd = fds[i]};
		if (epoll_ctl(epoll, EPOLL_CTL_ADD, fds[i], &event) < 0)
			return -1;
	}
	return epoll;
}

/* Handles the descriptor that is ready. The hold's descriptor reports EPOLLERR when the hold is lost. */
static void job_act(struct job *job, int fd)
{
	uint64_t ticks;

	if (fd == job->signals)
		job_signals(job);
	else if (job->cluster)
		job_judge_watchdog(job);
	else if (fd == job->hold.fd)
		job_judge(job, hold_look(&job->hold));
	else if (read(job->timer, &ticks, sizeof(ticks)) > 0 && !job->lost)
		job_judge(job, job_renew(job));
}

/* Runs until the command ends. */
static int job_loop(struct job *job)
{
	int epoll = job_watch(job);
	struct epoll_event event;

	for (;;) {
		int count = epoll < 0 ? -1 : epoll_wait(epoll, &event, 1, -1);

		if (count > 0 && event.data.fd == job->child.pidfd)
			return child_finish(&job->child);
		if (count > 0) {
			job_act(job, event.data.fd);
		} else if (count < 0 && errno != EINTR) {
			say("epoll: %s", strerror(errno));
			child_kill_all(&job->child);
			return child_finish(&job->child);
		}
	}
}

/* Prepares the watchdog on a cluster. The status of the lock is cheaper than that of the mount, and its holder has
 * a host_id only there. Returns 0 or an errno. */
static int job_prepare(struct job *job)
{
	char name[NAME_MAX + 1], path[PATH_MAX], *text;

	snprintf(name, sizeof(name), "%.*s", (int)strcspn(job->names, "+"), job->names);
	text = mount_status_path(job->mount, name, path) == 0 ? json_slurp(path) : NULL;
	if (!text || strstr(text, "\"holder\":null")) {
		free(text);
		text = mount_status_path(job->mount, NULL, path) == 0 ? json_slurp(path) : NULL;
	}
	if (!text && errno != ENOLCK)
		return errno;
	if (!text)
		say("%s: cannot read the status, so a cluster's deadline is not watched; raise "
		    "max_views=",
			job->names);
	job->cluster = text && (strstr(text, "\"host_id\":") || strstr(text, "\"cluster\":"));
	free(text);
	return job->cluster ? watchdog_init(&job->watchdog, job->mount, &job->hold) : 0;
}

int supervise_run(struct job *job, char **argv)
{
	const int err = job_prepare(job);
	int code;

	if (err)
		return refusal_say(job->mount, DEED_READ, job->names, err, 0);
	if (job_start(job, argv) != 0)
		return CODE_ERROR;
	code = job_loop(job);
	if (job->cluster && !watchdog_stop(&job->watchdog))
		_exit(code); /* any further call to the mount would hang too */
	return code;
}

/* See job.h. */
#include "job.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/duration.h"
#include "client/proc/process.h"
#include "client/mount/timed_call.h"
#include "fs/os/procfs.h"

/* Returns the children of the caller that belong to the job, zombies too. */
static struct family job_roots(const struct job *job)
{
	struct family roots = children_of(0);
	size_t count = 0;

	for (size_t i = 0; i < roots.count; i++)
		if (!family_has(&job->spared, roots.all[i]))
			roots.all[count++] = roots.all[i];
	roots.count = count;
	return roots;
}

static struct family job_list(const struct job *job)
{
	struct family family = job_roots(job);

	family_complete(&family);
	return family;
}

/* Sends `sig` to a process whose `pid` was read from /proc. If /proc belongs to another pid namespace, that pid is
 * wrong for kill(2), so the signal is sent through /proc/PID instead. Returns 0 or an errno. */
static int process_signal(pid_t pid, int sig)
{
	char path[32];

	if (process_self() == getpid())
		return kill(pid, sig) < 0 ? errno : 0;
	snprintf(path, sizeof(path), "/proc/%d", (int)pid);
	const int folder = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (folder < 0)
		return errno;
	const int err = syscall(SYS_pidfd_send_signal, folder, sig, NULL, 0) < 0 ? errno : 0;

	close(folder);
	return err;
}

static void survivor_add(struct survivors *survivors, pid_t pid, int err)
{
	if (err && err != ESRCH && process_runs(pid) && survivors->count++ == 0) {
		survivors->pid = pid;
		survivors->err = err;
	}
}

/* Returns true if the process has already received `sig`, which was sent to `group` (see job_signal()). A stopped
 * process never counts as having received SIGCONT, since it may have been stopped again. */
static bool has_had(pid_t pid, int sig, pid_t group)
{
	return group != JOB_NO_GROUP && (group == JOB_ALL || getpgid(pid) == group) &&
		(sig != SIGCONT || process_state(pid) != 'T');
}

struct survivors job_signal(const struct job *job, int sig, pid_t group)
{
	const struct family pids = job_list(job);
	struct survivors survivors = {0};

	if (pids.count == 0 && job->command && !has_had(job->command, sig, group))
		survivor_add(&survivors, job->command, kill(job->command, sig) < 0 ? errno : 0);
	for (size_t i = 0; i < pids.count; i++)
		if (!has_had(pids.all[i], sig, group))
			survivor_add(&survivors, pids.all[i], process_signal(pids.all[i], sig));
	free(pids.all);
	return survivors;
}

struct survivors job_ask_to_end(const struct job *job)
{
	const struct family pids = job_list(job);
	struct survivors survivors = {0}, relayed = {.asked = true};
	struct family reached = {0}; /* these processes, or an ancestor, got SIGTERM */

	for (size_t i = 0; i < pids.count; i++) {
		const pid_t pid = pids.all[i];
		const int err = process_signal(pid, SIGTERM);
		const bool relay = err && family_has(&reached, (pid_t)process_parent(pid));

		if (!err || relay)
			family_add(&reached, pid);
		survivor_add(relay ? &relayed : &survivors, pid, err);
	}
	free(reached.all);
	free(pids.all);
	if (pids.count == 0)
		return job_signal(job, SIGTERM, JOB_NO_GROUP);
	return survivors.count || !relayed.count ? survivors : relayed;
}

/* Returns true if the last component of the path `link` is `name`. The suffix " (deleted)" of /proc may follow. */
static bool link_is(const char *link, const void *name)
{
	const char *last = strrchr(link, '/');

	return last && strncmp(last + 1, name, strlen(name)) == 0 &&
		strchr(" ", last[1 + strlen(name)]);
}

static bool is_lock(const char *link, const void *spec)
{
	return strcmp(link, spec) == 0 || (link_is(link, spec) && strstr(link, "/locks/"));
}

static bool is_memfd(const char *link, const void *name)
{
	char file[NAME_MAX];

	snprintf(file, sizeof(file), "memfd:%s", (const char *)name);
	return link_is(link, file);
}

/* Returns true if `eldest` or a descendant has the lock `spec` or the memfd `memfd` open. Either may be NULL. A process
 * whose descriptors cannot be read counts as having the lock. */
static bool family_may_have(pid_t eldest, const char *spec, const char *memfd)
{
	struct family family = {0};
	bool found = false;

	family_add(&family, eldest);
	family_complete(&family);
	for (size_t i = 0; i < family.count && !found; i++)
		found = (spec && process_has_link(family.all[i], is_lock, spec) != 0) ||
			(memfd && process_has_link(family.all[i], is_memfd, memfd) > 0);
	free(family.all);
	return found;
}

/* Returns true if `pid` is the renewer of a guard (see renewer.h). It checks the executable as well as the process
 * name, since another program with that name must not escape being killed. */
static bool is_renewer(pid_t pid)
{
	char path[32], program[PATH_MAX] = "";

	snprintf(path, sizeof(path), "/proc/%d/exe", (int)pid);
	return process_is_named(pid, PROCESS_RENEWER) &&
		readlink(path, program, sizeof(program) - 1) > 0 && link_is(program, "lokt");
}

/* If only the renewers of nested guards are left in the job, sends them SIGCONT and excludes them from the job, so that
 * they can release their leases. */
static void renewers_spare(struct job *job)
{
	const struct family roots = job_roots(job);
	size_t count = 0;

	while (count < roots.count && is_renewer(roots.all[count]))
		count++;
	for (size_t i = 0; count == roots.count && i < count; i++) {
		process_signal(roots.all[i], SIGCONT);
		family_add(&job->spared, roots.all[i]);
		job->release_ms = boot_ms() + TIMED_CALL_MS;
	}
	free(roots.all);
}

/* Puts a spared child back into the job if it or a descendant now runs a guard --reenter under this hold. A
 * renewer stays spared, so that it can release its lease. */
static void latecomers_adopt(struct job *job)
{
	struct family *spared = &job->spared;
	size_t count = 0;

	if (!job->memfd)
		return;
	for (size_t i = 0; i < spared->count; i++)
		if (is_renewer(spared->all[i]) ||
			!family_may_have(spared->all[i], NULL, job->memfd))
			spared->all[count++] = spared->all[i];
	spared->count = count;
}

struct survivors job_kill(struct job *job, bool ask)
{
	struct survivors survivors = {0};
	struct family parents = {0};

	latecomers_adopt(job);
	renewers_spare(job);
	job_signal(job, SIGSTOP, JOB_NO_GROUP);
	/* Send SIGSTOP again, to catch children that were forked before their parents had stopped. */
	const bool immune = job_signal(job, SIGSTOP, JOB_NO_GROUP).count;
	const struct family pids = job_list(job);

	/* Children come first, so a nested guard keeps its lock until its job has had SIGKILL. */
	for (size_t i = pids.count; i-- > 0;) {
		const pid_t pid = pids.all[i];
		const bool asked = ask && family_has(&parents, pid);

		if ((ask || !immune) && is_renewer(pid))
			continue;
		const int err = process_signal(pid, asked ? SIGTERM : SIGKILL);

		if (err == EPERM)
			family_add(&parents, (pid_t)process_parent(pid));
		else if (asked)
			survivors.asked |= process_signal(pid, SIGCONT) == 0;
		survivor_add(&survivors, pid, err);
	}
	free(parents.all);
	free(pids.all);
	return pids.count ? survivors : job_signal(job, SIGKILL, JOB_NO_GROUP);
}

bool job_has_ended(const struct job *job)
{
	return job->spared.count && boot_ms() >= job->release_ms && job_children(job) == 0;
}

void job_signal_command(const struct job *job, int sig, pid_t group)
{
	if (job->command && !has_had(job->command, sig, group))
		kill(job->command, sig);
}

struct survivors job_running(const struct job *job, pid_t except)
{
	const struct family pids = job_list(job);
	struct survivors running = {0};

	for (size_t i = 0; i < pids.count; i++)
		if (pids.all[i] != except && process_runs(pids.all[i]) && running.count++ == 0)
			running.pid = pids.all[i];
	free(pids.all);
	return running;
}

size_t job_children(const struct job *job)
{
	const struct family roots = job_roots(job);

	free(roots.all);
	return roots.count;
}

bool job_command_ignores(const struct job *job, int sig)
{
	struct stat_line stat;
	int64_t pid = job->command;

	/* After `unshare --pid` without a new /proc, that number may be another process there. */
	if (!pid || process_parent(pid) != process_self())
		return false;
	/* A nested guard only passes the signal on. */
	for (int64_t inner; (inner = process_job(pid)) != pid;)
		pid = inner;
	return procfs_stat(pid, &stat, procfs_read) && (stat.ignored & 1U << (sig - 1));
}

bool job_may_have_sent(pid_t pid, uid_t uid)
{
	const int64_t self = process_self();
	int64_t at = pid;

	if (pid <= 0) /* the kernel, or a process outside the caller's pid namespace */
		return false;
	/* The group's leader is older than the job, and its pid is not reused while the group exists. */
	if (pid == getpgrp())
		return false;
	while (at > 0 && at != self) {
		const int64_t parent = process_parent(at);

		/* If an ancestor has just ended, the sender has a new one, so begin again. */
		at = parent || at == pid || process_runs(at) ? parent : pid;
	}
	return at == self || (uid == getuid() && kill(pid, 0) < 0 && errno == ESRCH);
}

static bool job_has(const struct job *job, bool (*is)(const char *, const void *), const char *name)
{
	const struct family pids = job_list(job);
	bool found = false;

	for (size_t i = 0; i < pids.count && !found; i++)
		found = process_has_link(pids.all[i], is, name) > 0;
	free(pids.all);
	return found;
}

bool job_has_memfd(const char *name)
{
	return job_has(&(struct job){0}, is_memfd, name);
}

bool job_has_lock(const struct job *job, const char *spec)
{
	return job_has(job, is_lock, spec);
}

void job_spare(struct job *job, const char *spec, const char *memfd)
{
	job->memfd = memfd;
	latecomers_adopt(job);
	const struct family roots = job_roots(job);

	for (size_t i = 0; i < roots.count; i++)
		if (!(spec || memfd) || !family_may_have(roots.all[i], spec, memfd))
			family_add(&job->spared, roots.all[i]);
	free(roots.all);
}

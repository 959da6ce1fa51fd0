/* See job.h. */
#include "job.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "client/process.h"

/* Without memory the list stays as it is. */
static void pids_add(struct pids *pids, pid_t pid)
{
	const size_t room = pids->room ? pids->room * 2 : 64;

	if (pids->count == pids->room) {
		pid_t *all = realloc(pids->all, room * sizeof(*all));

		if (!all)
			return;
		pids->all = all;
		pids->room = room;
	}
	pids->all[pids->count++] = pid;
}

static bool pids_have(const struct pids *pids, pid_t pid)
{
	for (size_t i = 0; i < pids->count; i++)
		if (pids->all[i] == pid)
			return true;
	return false;
}

/* Opens a folder of a process in /proc. Pid 0 is the caller. */
static DIR *folder_open(pid_t pid, const char *name)
{
	char path[64];

	if (pid)
		snprintf(path, sizeof(path), "/proc/%d/%s", (int)pid, name);
	else
		snprintf(path, sizeof(path), "/proc/self/%s", name);
	return opendir(path);
}

/* Adds the children of one thread, as proc_tid_children(5) lists them. */
static void thread_children(struct pids *pids, DIR *threads, const char *thread)
{
	char path[NAME_MAX + 16];
	FILE *file;
	int fd, child;

	snprintf(path, sizeof(path), "%s/children", thread);
	fd = openat(dirfd(threads), path, O_RDONLY | O_CLOEXEC);
	file = fd < 0 ? NULL : fdopen(fd, "r");
	while (file && fscanf(file, "%d", &child) == 1)
		pids_add(pids, child);
	if (file)
		fclose(file);
	else if (fd >= 0)
		close(fd);
}

static void children_add(struct pids *pids, pid_t pid)
{
	DIR *threads = folder_open(pid, "task");
	const struct dirent *entry;

	while (threads && (entry = readdir(threads)))
		if (entry->d_name[0] != '.')
			thread_children(pids, threads, entry->d_name);
	if (threads)
		closedir(threads);
}

/* Adds the descendants of all processes in the list, each after its parent. */
static void descendants_add(struct pids *pids)
{
	for (size_t i = 0; i < pids->count; i++)
		children_add(pids, pids->all[i]);
}

static struct pids job_list(const struct job *job)
{
	struct pids children = {0}, pids = {0};

	children_add(&children, 0);
	for (size_t i = 0; i < children.count; i++)
		if (!pids_have(&job->spared, children.all[i]))
			pids_add(&pids, children.all[i]);
	free(children.all);
	descendants_add(&pids);
	return pids;
}

/* Returns true if /proc numbers the processes as we do. It does not after `unshare --pid` without a new /proc. */
static bool proc_is_ours(void)
{
	char self[16] = "";

	return readlink("/proc/self", self, sizeof(self) - 1) < 0 || atoi(self) == getpid();
}

/* Sends a signal. A number from another pid namespace works only through the process's folder. Returns 0 or an errno. */
static int process_signal(pid_t pid, int sig)
{
	DIR *folder;
	int err;

	if (proc_is_ours())
		return kill(pid, sig) < 0 ? errno : 0;
	if (!(folder = folder_open(pid, ".")))
		return errno;
	err = syscall(SYS_pidfd_send_signal, dirfd(folder), sig, NULL, 0) < 0 ? errno : 0;
	closedir(folder);
	return err;
}

static void survivor_add(struct survivors *survivors, pid_t pid, int err)
{
	if (err && err != ESRCH && process_runs(pid) && survivors->count++ == 0) {
		survivors->pid = pid;
		survivors->err = err;
	}
}

/* A stopped process needs SIGCONT even if its group has had one: it may have been stopped since. */
static bool has_had(pid_t pid, int sig, pid_t group)
{
	return group != JOB_NO_GROUP && getpgid(pid) == group &&
		(sig != SIGCONT || process_state(pid) != 'T');
}

struct survivors job_signal(const struct job *job, int sig, pid_t group)
{
	const struct pids pids = job_list(job);
	struct survivors survivors = {0};

	if (pids.count == 0 && job->command && !has_had(job->command, sig, group))
		survivor_add(&survivors, job->command, kill(job->command, sig) < 0 ? errno : 0);
	for (size_t i = 0; i < pids.count; i++)
		if (!has_had(pids.all[i], sig, group))
			survivor_add(&survivors, pids.all[i], process_signal(pids.all[i], sig));
	free(pids.all);
	return survivors;
}

struct survivors job_kill(const struct job *job)
{
	job_signal(job, SIGSTOP, JOB_NO_GROUP);
	/* Once more, for the children that began before their parents had stopped. */
	job_signal(job, SIGSTOP, JOB_NO_GROUP);
	return job_signal(job, SIGKILL, JOB_NO_GROUP);
}

unsigned job_count(const struct job *job)
{
	const struct pids pids = job_list(job);
	unsigned count = 0;

	for (size_t i = 0; i < pids.count; i++)
		count += process_runs(pids.all[i]);
	free(pids.all);
	return count;
}

/* Returns true if a descriptor's link is that of locks/`spec`. " (deleted)" may follow. The mount is not asked. */
static bool link_is(DIR *folder, const char *fd, const char *spec)
{
	char path[PATH_MAX];
	const ssize_t len = readlinkat(dirfd(folder), fd, path, sizeof(path) - 1);
	const char *name;

	path[len > 0 ? len : 0] = '\0';
	name = strrchr(path, '/');
	return name && strncmp(name + 1, spec, strlen(spec)) == 0 &&
		strchr(" ", name[1 + strlen(spec)]) && strstr(path, "/locks/");
}

/* A process that does not show its descriptors may have any. */
static bool may_have(pid_t pid, const char *spec)
{
	DIR *folder = folder_open(pid, "fd");
	const struct dirent *entry;
	bool found = false;

	if (!folder)
		return process_runs(pid);
	while (!found && (entry = readdir(folder)))
		found = link_is(folder, entry->d_name, spec);
	closedir(folder);
	return found;
}

static bool family_may_have(pid_t eldest, const char *spec)
{
	struct pids family = {0};
	bool found = false;

	pids_add(&family, eldest);
	descendants_add(&family);
	for (size_t i = 0; i < family.count && !found; i++)
		found = may_have(family.all[i], spec);
	free(family.all);
	return found;
}

void job_spare(struct job *job, const char *spec)
{
	struct pids children = {0};

	children_add(&children, 0);
	for (size_t i = 0; i < children.count; i++)
		if (!spec || !family_may_have(children.all[i], spec))
			pids_add(&job->spared, children.all[i]);
	free(children.all);
}

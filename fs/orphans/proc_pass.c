/* See proc_pass.h. */
#include "proc_pass.h"

#include <errno.h>
#include <linux/magic.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/vfs.h>

#include "fs/system/clock.h"

#define FRESH_MAX 512 /* how many more processes /proc may list than the kernel counted threads */

/* After so many forks, the pids may have wrapped around and passed their old value unnoticed. */
#define FORKS_MAX 16384

/* Returns the newest pid in our pid namespace, `fallback` if ns_last_pid is missing or forbidden, or 0 on other errors. */
static int32_t namespace_newest_read(int32_t fallback)
{
	FILE *file = fopen("/proc/sys/kernel/ns_last_pid", "re");
	int32_t pid;

	if (!file)
		return errno == ENOENT || errno == EACCES ? fallback : 0;
	if (fscanf(file, "%d", &pid) != 1)
		pid = 0;
	fclose(file);
	return pid;
}

/* Returns false if a container runtime has mounted its own file over this file of /proc. */
static bool is_from_kernel(const char *path)
{
	struct statfs fs;

	return statfs(path, &fs) == 0 && fs.f_type == PROC_SUPER_MAGIC;
}

/* Returns the last pid that the kernel has given out, or 0 on failure. `threads` gets the machine's number of threads. */
static int32_t newest_read(int32_t *threads)
{
	FILE *file = fopen("/proc/loadavg", "re");
	int32_t pid = 0;

	if (!file)
		return 0;
	if (fscanf(file, "%*s %*s %*s %*d/%d %d", threads, &pid) != 2)
		pid = 0;
	fclose(file);
	/* In LXC, lxcfs serves /proc/loadavg with the host's last pid. ns_last_pid is only the fallback, since Sysbox caches it. */
	if (pid > 0 && !is_from_kernel("/proc/loadavg"))
		return namespace_newest_read(pid);
	return pid;
}

/* Returns the number of forks since the boot, or 0 on failure. */
static uint64_t forks_read(void)
{
	FILE *file = fopen("/proc/stat", "re");
	unsigned long long forks = 0;
	char *line = NULL;
	size_t room = 0;

	if (!file)
		return 0;
	while (forks == 0 && getline(&line, &room, file) > 0)
		sscanf(line, "processes %llu", &forks);
	free(line);
	fclose(file);
	return forks;
}

/* Updates proc_pass::newest. Returns false if the pids have wrapped around, or may have, because a child's pid is then
 * no longer above its parent's. */
static bool newest_update(struct proc_pass *pass)
{
	const int32_t known = pass->newest;

	pass->newest = newest_read(&(int32_t){0});
	return pass->newest >= known && pass->newest - pass->first < FORKS_MAX;
}

static bool pass_begin(struct proc_pass *pass)
{
	int32_t threads = 0;

	pass->listing = opendir("/proc");
	pass->forks = forks_read();
	pass->first = pass->reached = pass->newest = newest_read(&threads);
	pass->room = threads + FRESH_MAX;
	return pass->listing && pass->forks > 0 && pass->first > 0;
}

static enum pass_result listing_look(
	const struct search *search, struct proc_pass *pass, uint64_t until_ns)
{
	const struct dirent *entry;

	while (errno = 0, (entry = readdir(pass->listing))) {
		const int32_t pid = atoi(entry->d_name);

		if (pid > pass->newest && !newest_update(pass))
			return PASS_FAILED;
		const bool newborn = pid > pass->first && pid <= pass->newest;

		if (pid <= 0 || newborn)
			continue;
		if (pass->room-- == 0)
			return PASS_FAILED;
		search_process(search, pid);
		if (clock_mono() >= until_ns)
			return PASS_PAUSED;
	}
	if (errno)
		return PASS_FAILED;
	closedir(pass->listing);
	pass->listing = NULL;
	return PASS_COMPLETE;
}

/* Returns false if the pid is unused, or belongs to a thread other than a main thread. Signal 0 is not delivered. */
static bool is_process(int32_t pid)
{
	return tgkill(pid, pid, 0) == 0 || errno != ESRCH;
}

/* Searches the processes that were born since the pass began, by trying each new pid. Listing /proc again would take so
 * long that a busy machine always has newer processes by then. */
static enum pass_result newborns_look(
	const struct search *search, struct proc_pass *pass, uint64_t until_ns)
{
	while (newest_update(pass)) {
		if (pass->reached == pass->newest)
			return PASS_COMPLETE;
		while (pass->reached < pass->newest) {
			if (is_process(++pass->reached))
				search_process(search, pass->reached);
			if (clock_mono() >= until_ns)
				return PASS_PAUSED;
		}
	}
	return PASS_FAILED;
}

static bool forks_were_few(const struct proc_pass *pass)
{
	const uint64_t forks = forks_read();

	return forks >= pass->forks && forks - pass->forks < FORKS_MAX;
}

enum pass_result search_all(const struct search *search, struct proc_pass *pass, uint64_t until_ns)
{
	enum pass_result result = PASS_COMPLETE;

	if (pass->first == 0 && !pass_begin(pass))
		result = PASS_FAILED;
	else if (pass->listing)
		result = listing_look(search, pass, until_ns);
	if (result == PASS_COMPLETE)
		result = newborns_look(search, pass, until_ns);
	if (result == PASS_COMPLETE && !forks_were_few(pass))
		result = PASS_FAILED;
	if (result != PASS_PAUSED)
		proc_pass_finish(pass);
	return result;
}

void proc_pass_finish(struct proc_pass *pass)
{
	if (pass->listing)
		closedir(pass->listing);
	*pass = (struct proc_pass){0};
}

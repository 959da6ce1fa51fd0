/* See proc.h. */
#include "proc.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "descriptors.h"
#include "fs/os/procfs.h"
#include "inspect.h"

bool proc_is_ours(void)
{
	static int32_t self = -1;
	char link[32] = "";

	if (self < 0)
		self = readlink("/proc/self", link, sizeof(link) - 1) > 0 ? atoi(link) : 0;
	return self == getpid();
}

bool device_read(const char *text, dev_t *device)
{
	unsigned major, minor;

	if (sscanf(text, "%u:%u", &major, &minor) != 2)
		return false;
	*device = makedev(major, minor);
	return true;
}

int proc_open(int32_t pid, const char *name)
{
	char path[96];
	int fd;

	if (!proc_is_ours()) {
		errno = EXDEV;
		return -1;
	}
	snprintf(path, sizeof(path), "/proc/%d/%s", pid, name);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0 && errno == ENOENT)
		errno = ESRCH;
	return fd;
}

/* The data of an inspection that reads a file or a link. */
struct reading {
	int32_t pid;
	bool is_link;
	char name[48];
	ssize_t len;
	int error;
	char text[PROC_TEXT_MAX];
};

static void reading_do(void *data, struct text *more)
{
	struct reading *reading = data;
	char path[96];

	(void)more;
	if (reading->is_link) {
		snprintf(path, sizeof(path), "/proc/%d/%s", reading->pid, reading->name);
		errno = ENODATA;
		reading->len = readlink(path, reading->text, PROC_TEXT_MAX);
	} else {
		reading->len = (ssize_t)procfs_read(
			reading->pid, reading->name, reading->text, PROC_TEXT_MAX);
	}
	reading->error = errno;
}

static bool reading_run(int32_t pid, const char *name, bool is_link, char *text, size_t room)
{
	struct reading reading = {.pid = pid, .is_link = is_link};

	*text = '\0';
	if (!proc_is_ours()) {
		errno = EXDEV;
		return false;
	}
	snprintf(reading.name, sizeof(reading.name), "%s", name);
	if (!inspect(pid, reading_do, &reading, sizeof(reading), NULL))
		return false;
	if (reading.len > 0)
		snprintf(text, room, "%.*s", (int)reading.len, reading.text);
	else
		errno = reading.error == ENOENT ? ESRCH : reading.error;
	return reading.len > 0;
}

size_t proc_read(int64_t pid, const char *name, char *text, size_t room)
{
	return reading_run((int32_t)pid, name, false, text, room) ? strlen(text) : 0;
}

bool proc_read_link(int32_t pid, const char *name, char *text, size_t room)
{
	return reading_run(pid, name, true, text, room);
}

bool stat_read(int32_t pid, struct stat_line *stat)
{
	if (!procfs_stat(pid, stat, proc_read))
		return false;
	if (stat->start_ns > INT64_MAX) /* before the clock of our time namespace began */
		stat->start_ns = 0;
	return true;
}

int32_t proc_group(int32_t tid)
{
	char text[2048], *line;

	if (!proc_read(tid, "status", text, sizeof(text)) || !(line = strstr(text, "\nTgid:")))
		return 0;
	return atoi(line + 6);
}

uint32_t proc_user(int32_t pid)
{
	char path[64];
	struct stat st;

	snprintf(path, sizeof(path), "/proc/%d/fd", pid);
	return proc_is_ours() && stat(path, &st) == 0 ? st.st_uid : UINT32_MAX;
}

/* Whether a thread is on its way out; one that cannot be read for now is not. */
static bool thread_exits(int32_t tid)
{
	struct stat_line stat;

	if (!stat_read(tid, &stat))
		return errno == ESRCH;
	return (stat.flags & STAT_EXITING) || stat.state == 'Z' || stat.state == 'X';
}

bool proc_has_thread(int32_t pid)
{
	char path[64];
	struct dirent *entry;
	bool found = false;
	DIR *dir;

	if (!proc_is_ours())
		return false;
	snprintf(path, sizeof(path), "/proc/%d/task", pid);
	if (!(dir = opendir(path))) /* ESRCH: it was reaped while the path was resolved */
		return errno != ENOENT && errno != ESRCH;
	while (!found && (errno = 0, entry = readdir(dir)))
		found = atoi(entry->d_name) > 0 && !thread_exits(atoi(entry->d_name));
	found = found || (errno != 0 && errno != ENOENT && errno != ESRCH);
	closedir(dir);
	return found;
}

size_t proc_family(int32_t pid, struct process_id *family, size_t room)
{
	struct stat_line stat;
	size_t count = 0;

	while (pid > 0 && count < room && stat_read(pid, &stat)) {
		family[count++] = (struct process_id){.pid = pid, .start_ns = stat.start_ns};
		pid = stat.parent;
	}
	return count;
}

/* Returns true if a process has several threads. Reading its stat file instead would take time for each of them. */
static bool has_threads(int32_t pid)
{
	char path[64];
	struct stat st;

	snprintf(path, sizeof(path), "/proc/%d/task", pid);
	return stat(path, &st) == 0 && st.st_nlink > 3;
}

int proc_descriptors(struct process_id process, const char *device, uint64_t *inodes, int room)
{
	struct mounts mounts = {.count = 1};
	struct descriptor descriptor;
	struct stat_line stat;
	int count = 0;

	if (has_threads(process.pid) || !stat_read(process.pid, &stat) ||
		stat.start_ns != process.start_ns || stat.threads != 1 ||
		!device_read(device, mounts.devices))
		return -1;
	struct descriptors list = descriptors_of(process.pid, &mounts, (size_t)room - 1);

	while (descriptors_next(&list, &descriptor))
		if (descriptor.is_open) {
			inodes[count++] = descriptor.inode;
			list.complete &= descriptor.inode != 0;
		}
	descriptors_finish(&list);
	return list.complete ? count : -1;
}

#define SHARED_MAX 64 /* descriptors on the mount that a relative is searched for */

/* Returns 1 if a process has a descriptor of this file, 0 if not, and -1 if that cannot be seen. */
static int has_file(int32_t pid, const char *device, uint64_t inode)
{
	uint64_t inodes[SHARED_MAX];
	struct stat_line stat;

	if (!stat_read(pid, &stat))
		return -1;
	if (stat.state == 'Z' && stat.threads <= 1)
		return 0;
	const int count =
		proc_descriptors((struct process_id){.pid = pid, .start_ns = stat.start_ns}, device,
			inodes, SHARED_MAX);

	for (int i = 0; i < count; i++)
		if (inodes[i] == inode)
			return 1;
	return count < 0 ? -1 : 0;
}

bool proc_shares(int32_t pid, const char *device, uint64_t inode)
{
	char name[48], children[256] = "", *end;
	struct stat_line stat;

	snprintf(name, sizeof(name), "task/%d/children", pid);
	if (!proc_read(pid, name, children, sizeof(children)) && errno != ENODATA)
		return true; /* as on a kernel without CONFIG_PROC_CHILDREN */
	if (strlen(children) == sizeof(children) - 1) /* too many to look at */
		return true;
	for (const char *at = children;; at = end) {
		const int32_t child = (int32_t)strtol(at, &end, 10);

		if (end == at)
			break;
		if (has_file(child, device, inode) != 0)
			return true;
	}
	return !stat_read(pid, &stat) || has_file(stat.parent, device, inode) > 0;
}

bool proc_waits_ofd(int32_t pid)
{
	char text[256];
	const char *command;

	if (!proc_read(pid, "syscall", text, sizeof(text)))
		return false;
	/* The number of the call and the descriptor come first. */
	command = strchr(text, ' ');
	command = command ? strchr(command + 1, ' ') : NULL;
	return !command || strtoul(command, NULL, 16) == F_OFD_SETLKW;
}

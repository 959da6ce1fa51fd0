/* Finds the processes that use a file system, see fuser.h. It reads only /proc, since a request to a dead file system
 * could hang. */
#include "fuser.h"

#include <dirent.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "descriptors.h"
#include "mountinfo.h"
#include "proc.h"

uint64_t fuser_device(int fd, char device[32])
{
	struct stat st = {0};

	fstat(fd, &st);
	snprintf(device, 32, "%u:%u", major(st.st_dev), minor(st.st_dev));
	return st.st_ino;
}

static bool is_wanted(const struct fuser *fuser, const struct descriptor *descriptor)
{
	const size_t len = fuser->below ? strlen(fuser->below) : 0;

	if (fuser->inode && fuser->inode != descriptor->inode)
		return false;
	return !fuser->below ||
		(strncmp(descriptor->path, fuser->below, len) == 0 && descriptor->path[len] == '/');
}

/* Returns true if one of the process's open files, or its working directory, matches `fuser`. */
static bool descriptors_use(const struct fuser *fuser, int32_t pid)
{
	struct mounts mounts = {0};
	struct descriptor descriptor;
	bool uses = false;

	mounts.count = device_read(fuser->device, mounts.devices);
	struct descriptors list = descriptors_of(pid, &mounts, SIZE_MAX);

	while (!uses && descriptors_next(&list, &descriptor))
		uses = is_wanted(fuser, &descriptor);
	descriptors_finish(&list);
	return uses;
}

static bool process_uses(const struct fuser *fuser, int32_t pid)
{
	char at[PATH_MAX];

	return (!fuser->below && !fuser->inode && mountpoint_seen(pid, fuser->device, at)) ||
		descriptors_use(fuser, pid);
}

static void process_add(struct sample *found, int32_t pid)
{
	char item[SAMPLE_ITEM], command[32];

	proc_read(pid, "comm", command, sizeof(command));
	command[strcspn(command, "\n")] = '\0';
	snprintf(item, sizeof(item), "pid %d (%s)", pid, command);
	sample_add(found, item);
}

int32_t fuser_find(const struct fuser *fuser, struct sample *found)
{
	DIR *dir = opendir("/proc");
	const struct dirent *entry;
	int32_t first = 0;

	while (dir && (entry = readdir(dir))) {
		const int32_t pid = atoi(entry->d_name);

		if (pid <= 0 || pid == getpid() || !process_uses(fuser, pid))
			continue;
		process_add(found, pid);
		first = first ? first : pid;
	}
	if (dir)
		closedir(dir);
	return first;
}

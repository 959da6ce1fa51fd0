/* See caller.h. */
#include "caller.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "inspect.h"
#include "proc.h"

#define TRIES 500
#define PAUSE_US 100

/* Returns the number of the system call that the thread is in, or -1. Retries while /proc/TID/syscall says "running",
 * as it does until the thread has gone to sleep. */
static long call_read(int32_t tid)
{
	for (int i = 0; i < TRIES; i++) {
		char text[16];

		if (!proc_read(tid, "syscall", text, sizeof(text)))
			return -1;
		if (text[0] != 'r')
			return strtol(text, NULL, 10);
		usleep(PAUSE_US);
	}
	return -1;
}

bool caller_reads_link(int32_t tid)
{
	const long call = call_read(tid);

#ifdef SYS_readlink
	if (call == SYS_readlink)
		return true;
#endif
	return call == SYS_readlinkat;
}

/* The data of an inspection that looks for a file among the mappings of a thread. */
struct mapping {
	int32_t tid;
	dev_t device;
	uint64_t inode;
	bool absent;
};

static bool mapping_is(const struct mapping *mapping, const char *line)
{
	unsigned major, minor;
	uint64_t inode;

	return sscanf(line, "%*s %*s %*s %x:%x %" SCNu64, &major, &minor, &inode) == 3 &&
		makedev(major, minor) == mapping->device && inode == mapping->inode;
}

static void mapping_find(void *data, struct text *more)
{
	struct mapping *mapping = data;
	char path[32], *line = NULL;
	size_t room = 0;
	bool found = false;

	(void)more;
	snprintf(path, sizeof(path), "/proc/%d/maps", mapping->tid);
	FILE *maps = fopen(path, "re");

	if (!maps)
		return;
	while (!found && getline(&line, &room, maps) > 0)
		found = mapping_is(mapping, line);
	mapping->absent = !found && feof(maps);
	free(line);
	fclose(maps);
}

bool caller_may_map(int32_t tid, const char *device, uint64_t inode)
{
	struct mapping mapping = {.tid = tid, .inode = inode};

	return tid == 0 || !proc_is_ours() || !device_read(device, &mapping.device) ||
		!inspect(tid, mapping_find, &mapping, sizeof(mapping), NULL) || !mapping.absent;
}

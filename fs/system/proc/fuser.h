/* Finds the processes that use a file system, as fuser(1) does. The result is good only for messages, since a process
 * that opens or closes files meanwhile may be missed. Use fd_scan.h where no descriptor may be missed. */
#ifndef FS_FUSER_H
#define FS_FUSER_H

#include <stdint.h>

#include "fs/system/sample.h"

/* Describes the files whose users fuser_find() looks for. If only `device` is set, a process also counts if its mount
 * namespace has that file system. */
struct fuser {
	const char *device; /* the file system's device, as in /proc/PID/mountinfo: "0:53" */
	const char *below;  /* if not NULL, only files below this directory count */
	uint64_t inode;     /* if not 0, only the file with this inode counts */
};

/* Adds to `found` each other process that uses the files described by `fuser`, as "pid 12 (bash)". Returns the first
 * such pid, or 0 if there is none. Only root sees the files of other users' processes. */
int32_t fuser_find(const struct fuser *fuser, struct sample *found);

/* Writes the device of the open file `fd` into `device`, as "0:53". Returns the file's inode, or 0 if fstat(2)
 * fails. */
uint64_t fuser_device(int fd, char device[32]);

#endif

/* Finds the processes that use a file system, as fuser(1) does. The result is good only for messages, since a process
 * that opens or closes files meanwhile may be missed. Use fd_scan.h where no descriptor may be missed. */
#ifndef FS_FUSER_H
#define FS_FUSER_H

#include <stdint.h>

#include "sample.h"

/* Describes the files to look for. With a device alone every use counts, also a mount that only the process sees. */
struct fuser {
	const char *device; /* of the file system, as /proc/PID/mountinfo writes it: "0:53" */
	const char *below;  /* files that are open below this directory; NULL: wherever */
	uint64_t inode;     /* this file alone; 0: any */
};

/* Adds each process that uses it to `found`, as "pid 12 (bash)", but for this one. Returns the first of them; 0 if there
 * is none. The files of other users' processes are seen by root alone. */
int32_t fuser_find(const struct fuser *fuser, struct sample *found);

/* Writes the device that an open file is on. Returns its inode; 0 if that cannot be told. */
uint64_t fuser_device(int fd, char device[32]);

#endif

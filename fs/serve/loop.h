/* The daemon's one loop: requests, deadlines and signals, in one thread. */
#ifndef FS_LOOP_H
#define FS_LOOP_H

#include "fs/files/common/daemon.h"

/* Serves until it is unmounted or told to stop. `ready` is called once, when the mount is usable.
 * 0, or an errno. */
int loop_run(struct daemon *daemon, void (*ready)(void *context), void *context);

#endif

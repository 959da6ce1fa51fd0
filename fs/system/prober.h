/* Runs the prober, a helper process that looks up a path in the mount whenever the server asks. The server must not use
 * its own mount, not even in a thread. After a crash that thread would wait for its reply, and the next server would
 * wait for the thread to end. */
#ifndef FS_PROBER_H
#define FS_PROBER_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#define ROLE_PROBE "--probe" /* the first argument of that process; the path follows */

struct prober {
	pid_t pid; /* 0: none is running */
	int fd;    /* readable when prober_take() has a result */
};

/* Asks for a look-up, and starts the process if need be. `path` is the same each time. Returns 0 or an errno. */
int prober_ask(struct prober *prober, const char *path);

/* Returns the nanoseconds of the modification time that the kernel has after the look-up, or a negative errno. */
int32_t prober_take(struct prober *prober);

/* Runs that process, until the server is gone. Returns its exit code. */
int prober_run(const char *path);

#endif

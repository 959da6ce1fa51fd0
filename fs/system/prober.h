/* Runs the prober, a helper process that looks up a path in the mount whenever the server asks. The server must not use
 * its own mount, not even in a thread. After a crash that thread would wait for its reply, and the next server would
 * wait for the thread to end. */
#ifndef FS_PROBER_H
#define FS_PROBER_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* The first argument of loktfs when it runs as the prober; the path follows. */
#define ROLE_PROBE "--probe"

struct prober {
	pid_t pid; /* the helper process; 0 if none is running */
	int fd;    /* readable when prober_take() has a result */
};

/* Asks the helper process to look up `path`, and starts that process if necessary. `path` must be the same in each
 * call. Returns 0 or an errno. */
int prober_ask(struct prober *prober, const char *path);

/* Reads the result of prober_ask(). Returns the nanoseconds field of the file's modification time as the kernel now has
 * it, or a negative errno. */
int32_t prober_take(struct prober *prober);

/* Runs as the helper process, and looks up `path` at each prober_ask(), until the server is gone. Returns the
 * exit code. */
int prober_run(const char *path);

#endif

/* The teller is a process that prints the notices of explain/waiting.h while its parent waits for a lock.
 *
 * The waiter cannot print them itself. A timer would interrupt the wait, and later waiters pass an interrupted one. A thread
 * would turn off deadlock detection. */
#ifndef TOOLS_TELLER_H
#define TOOLS_TELLER_H

#include <stdbool.h>
#include <sys/types.h>

#include "explain/waiting.h"

struct teller {
	struct waiting waiting; /* the caller sets the mount, the deed and the request */
	pid_t pid;              /* -1: there is no teller */
};

/* If the caller is PID 1, as in a container, makes the kernel reap its children automatically. Orphaned processes become its
 * children, and would otherwise stay zombies. An exec undoes this, so the job is not affected. */
void orphans_reap(void);

/* Calls orphans_reap(), and starts the teller if it is `wanted`. Its first notice comes after a second. */
void teller_start(struct teller *teller, bool wanted);

/* Ends the teller, and waits for that. */
void teller_stop(struct teller *teller);

#endif

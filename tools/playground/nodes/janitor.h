/* Runs the janitor, a process that kills the playground's nodes and removes their mounts when their supervisor ends, even
 * by SIGKILL. */
#ifndef PLAYGROUND_NODES_JANITOR_H
#define PLAYGROUND_NODES_JANITOR_H

#include <stdbool.h>

/* Starts the janitor for the caller's nodes. It inherits their claims, and keeps them until it has
 * cleaned up. Returns false with errno set if it cannot start. */
bool janitor_start(void);

/* Kills the processes of the caller's nodes, removes their mounts, and ends the janitor. */
void janitor_finish(void);

#endif

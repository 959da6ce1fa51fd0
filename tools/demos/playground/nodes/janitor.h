/* Runs the janitor, a process that kills the playground's nodes and removes their mounts when their supervisor ends, even
 * by SIGKILL. */
#ifndef PLAYGROUND_NODES_JANITOR_H
#define PLAYGROUND_NODES_JANITOR_H

#include <stdbool.h>

/* Starts the janitor, the process that cleans up the caller's nodes when the caller ends. The janitor inherits the locks
 * from board_claim(), and holds them until it is done. Returns false with errno set on failure. */
bool janitor_start(void);

/* Kills the processes of the nodes that the caller supervises, and removes their mounts. Then ends the process that
 * janitor_start() started. */
void janitor_finish(void);

#endif

/* Runs the supervisor, the process that starts the playground's nodes and is the parent of their processes. It manages
 * all three nodes, or a single one with --node-id. */
#ifndef PLAYGROUND_NODES_SUPERVISOR_H
#define PLAYGROUND_NODES_SUPERVISOR_H

#include "board.h"

struct supervisor_options {
	int first, last; /* the nodes to run */
	int ports[NODES];
	uint32_t address; /* of --listen, or 0 */
	bool foreground, auth;
};

/* Starts the nodes on the open board, and prints their addresses. Returns an exit code once they
 * serve, or with `foreground` once they have been stopped. */
int supervisor_start(const struct supervisor_options *options);

#endif

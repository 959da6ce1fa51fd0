/* The supervisor is the parent of the processes of all three nodes, or of one that runs alone. */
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

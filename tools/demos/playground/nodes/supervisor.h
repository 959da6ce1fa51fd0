/* Runs the supervisor, the process that starts the playground's nodes and is the parent of their processes. It manages
 * all three nodes, or a single one with --node-id. */
#ifndef PLAYGROUND_NODES_SUPERVISOR_H
#define PLAYGROUND_NODES_SUPERVISOR_H

#include "board.h"

struct supervisor_options {
	int first, last; /* the ids of the first and the last node to run */
	int ports[NODES];
	uint32_t address; /* the IPv4 address given with --listen, or 0 */
	bool foreground, auth;
};

/* Starts the playground's nodes, and prints their URLs. Call board_open() first. Returns an exit code once the nodes are
 * ready. If `options->foreground` is set, it returns only after they have been stopped. */
int supervisor_start(const struct supervisor_options *options);

#endif

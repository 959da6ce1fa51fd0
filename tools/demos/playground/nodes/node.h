/* Starts, pauses and stops the processes of one playground node, as requested in the shared memory (board.h). Only the
 * process that supervises the node calls these functions. */
#ifndef PLAYGROUND_NODES_NODE_H
#define PLAYGROUND_NODES_NODE_H

#include "board.h"

/* Makes the caller the supervisor of node `id`. Creates the node's directories, and marks the node as starting in the
 * shared memory (board.h). */
void node_adopt(int id);

/* Starts or signals the processes of node `id` to bring it closer to its requested state. It does not block. Returns
 * which of the processes has crashed, or PARTS if none has. A crashed process is restarted a second later. */
enum part node_step(int id);

#endif

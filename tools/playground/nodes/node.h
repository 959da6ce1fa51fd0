/* Starts and stops the processes of one node, following the orders in the shared file of board.h. Only the node's
 * supervisor calls these functions. */
#ifndef PLAYGROUND_NODES_NODE_H
#define PLAYGROUND_NODES_NODE_H

#include "board.h"

/* Creates the node's directories, and enters it on the board as starting. */
void node_adopt(int id);

/* Takes the next step towards the orders, without waiting. Returns a part that has ended without
 * an order, or PARTS. Such a part is started again a second later. */
enum part node_step(int id);

#endif

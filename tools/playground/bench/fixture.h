/* The items that a benchmark run works on. Their ids are fixed, so a run reuses any items that an earlier run left
 * behind. */
#ifndef PLAYGROUND_BENCH_FIXTURE_H
#define PLAYGROUND_BENCH_FIXTURE_H

#include "connection.h"

enum { FIXTURE_ITEMS = 64 };

enum operation { OP_CREATE, OP_WRITE, OP_READ, OP_DELETE };

/* Creates the items with descriptions of `size` bytes. Returns false if that takes too long. */
bool fixture_create(size_t size);

/* Starts a request about an item. */
void fixture_send(struct connection *connection, int node, enum operation operation, unsigned item);

/* Deletes the items. Returns false if that takes too long. */
bool fixture_remove(void);

/* Returns the first running node from `node` on, in a circle, or that node if none runs. */
int fixture_node(int node);

/* Returns true if all nodes of the playground are stopped or are stopping. */
bool fixture_gone(void);

#endif

/* Creates, accesses and deletes the database items that a benchmark run works on. Their ids are fixed, so a run reuses
 * any items that an earlier run left behind. */
#ifndef PLAYGROUND_BENCH_FIXTURE_H
#define PLAYGROUND_BENCH_FIXTURE_H

#include "connection.h"

enum { FIXTURE_ITEMS = 64 };

enum operation { OP_CREATE, OP_WRITE, OP_READ, OP_DELETE };

/* Creates the benchmark's items, each with a description of `size` bytes. Returns false on a timeout, or if the
 * run or the playground stops. */
bool fixture_create(size_t size);

/* Starts an HTTP request to `node` that performs `operation` on the benchmark's item number `item`. */
void fixture_send(struct connection *connection, int node, enum operation operation, unsigned item);

/* Deletes the benchmark's items. Returns false on a timeout, if the playground stops, or if the run is stopped while
 * most nodes are down. */
bool fixture_remove(void);

/* Returns `node` if it is running, or else the next running node, wrapping around after the last. If no node is running,
 * returns `node` modulo NODES. */
int fixture_node(int node);

/* Returns true if all nodes of the playground are stopped or are stopping. */
bool fixture_gone(void);

#endif

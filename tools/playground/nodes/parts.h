/* Starts each of the processes that make up a playground node. */
#ifndef PLAYGROUND_NODES_PARTS_H
#define PLAYGROUND_NODES_PARTS_H

#include "board.h"

/* A node's name as a host and as a member of etcd. Its directory has the same name. */
#define NODE_NAME "node%d"

/* A node's mount point in the playground's directory. */
#define NODE_MOUNT NODE_NAME "/mount"

/* Starts a part of a node, and returns its process group. Returns 0 if fork(2) fails. */
pid_t part_start(int id, enum part part);

/* Writes the path of a part's log, and returns `out`. */
char *part_log(char out[PATH_MAX], int id, enum part part);

/* Returns the word for a part. */
const char *part_name(enum part part);

#endif

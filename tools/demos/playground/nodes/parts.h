/* Starts each of the processes that make up a playground node. */
#ifndef PLAYGROUND_NODES_PARTS_H
#define PLAYGROUND_NODES_PARTS_H

#include "board.h"

/* The format of a node's name. It names the node's host in the cluster, its etcd member and its directory. */
#define NODE_NAME "node%d"

/* A node's mount point in the playground's directory. */
#define NODE_MOUNT NODE_NAME "/mount"

/* Starts one of the processes of node `id`, and returns its process group. Returns 0 if fork(2) fails. */
pid_t part_start(int id, enum part part);

/* Writes the path of the log file of one of a node's processes to `out`, and returns `out`. */
char *part_log(char out[PATH_MAX], int id, enum part part);

/* Returns the name of one of a node's processes: "relay", "etcd", "mount" or "web". */
const char *part_name(enum part part);

#endif

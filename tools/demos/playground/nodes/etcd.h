/* Makes three gRPC calls to etcd's maintenance service. Each goes to the etcd member of node `id`, has a time limit, and
 * returns false if it fails. */
#ifndef PLAYGROUND_NODES_ETCD_H
#define PLAYGROUND_NODES_ETCD_H

#include <stdio.h>

#include "board.h"

/* Reads the status of the etcd member of node `id`. Returns false on failure. */
bool etcd_status(int id, struct member_report *out);

/* Transfers etcd's leadership from node `id`, which must be the leader, to the etcd member whose member id is
 * `successor`. */
bool etcd_move_leader(int id, uint64_t successor);

/* Writes a snapshot of the etcd database of node `id` to `out`, as `etcdctl snapshot save` does. */
bool etcd_snapshot(int id, FILE *out);

#endif

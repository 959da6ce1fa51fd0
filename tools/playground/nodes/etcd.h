/* Makes three gRPC calls to etcd's maintenance service. Each goes to the etcd member of node `id`, has a time limit, and
 * returns false if it fails. */
#ifndef PLAYGROUND_NODES_ETCD_H
#define PLAYGROUND_NODES_ETCD_H

#include <stdio.h>

#include "board.h"

/* Reads the member's status. */
bool etcd_status(int id, struct member_report *out);

/* Makes the member, which must be the leader, hand over to the member with the id `successor`. */
bool etcd_move_leader(int id, uint64_t successor);

/* Writes a snapshot of the member's database, as `etcdctl snapshot save` does. */
bool etcd_snapshot(int id, FILE *out);

#endif

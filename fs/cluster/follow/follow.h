/* Declares the interface of follow/, which reads the cluster's log from etcd. It loads a checkpoint, watches for later
 * batches, and applies each batch exactly once. */
#ifndef FS_CLUSTER_FOLLOW_FOLLOW_H
#define FS_CLUSTER_FOLLOW_FOLLOW_H

#include "fs/cluster/host/host.h"

/* Reads the state from etcd anew, after `delay_ns`. The session continues if it can. */
void load_begin(struct cluster *cluster, uint64_t delay_ns);

void follow_finish(struct cluster *cluster);

/* Take a reply if it is for this folder, and send the calls that are due. */
void follow_receive(struct cluster *cluster, const struct etcd_reply *reply);
void follow_run(struct cluster *cluster);

/* Notes that another call has just read the log's key, so no probe is needed for a while. */
void watch_hear(struct cluster *cluster);

/* Returns true if a probe has had to be repeated. */
bool probe_is_late(const struct cluster *cluster);

#endif

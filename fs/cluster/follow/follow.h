/* Declares the interface of follow/, which reads the cluster's log from etcd. It loads a checkpoint, watches for later
 * batches, and applies each batch exactly once. */
#ifndef FS_CLUSTER_FOLLOW_FOLLOW_H
#define FS_CLUSTER_FOLLOW_FOLLOW_H

#include "fs/cluster/host/host.h"

/* Starts loading the cluster's state from etcd, after `delay_ns`. This alone does not end the host's session. */
void load_begin(struct cluster *cluster, uint64_t delay_ns);

void follow_finish(struct cluster *cluster);

/* follow_receive() handles etcd's reply to a call that loads the state or reads new batches, and ignores other replies.
 * follow_run() sends those calls when they are due. */
void follow_receive(struct cluster *cluster, const struct etcd_reply *reply);
void follow_run(struct cluster *cluster);

/* Postpones the next probe. Call this when a beat has just read the key "log", as a probe would. */
void watch_hear(struct cluster *cluster);

/* Returns true if the current probe is still unanswered and has been sent more than once. */
bool probe_is_late(const struct cluster *cluster);

#endif

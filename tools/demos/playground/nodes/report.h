/* Samples the state of a node's etcd member and mount, and publishes it in the playground's shared memory (board.h). Each
 * web server does this for its own node. */
#ifndef PLAYGROUND_NODES_REPORT_H
#define PLAYGROUND_NODES_REPORT_H

#include "board.h"

/* How often a node samples its etcd member and its mount. All nodes sample at the same moments, so their numbers are
 * comparable. */
#define REPORT_MS 200

/* Starts the threads that sample the etcd member and the mount of node `id`. Returns false on failure. */
bool report_start(int id);

/* Returns the latest sampled status of the etcd member of node `id`, or a zeroed struct if there is none. */
struct member_report report_member(int id);

/* Returns the latest sampled status of the mount of node `id`, or a zeroed struct if there is none. */
struct mount_report report_mount(int id);

/* Returns true if the etcd member of node `id` knows a leader and the node's mount grants locks, according to samples
 * taken after `since_ms`. */
bool report_serves(int id, int64_t since_ms);

#endif

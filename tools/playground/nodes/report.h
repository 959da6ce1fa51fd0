/* Samples the state of a node's etcd member and mount, and publishes it in the playground's shared memory (board.h). Each
 * web server does this for its own node. */
#ifndef PLAYGROUND_NODES_REPORT_H
#define PLAYGROUND_NODES_REPORT_H

#include "board.h"

/* The interval of the samples. All nodes sample at the same moments, so their numbers compare. */
#define REPORT_MS 200

/* Starts the threads that report on node `id`. Returns false if it cannot. */
bool report_start(int id);

/* Returns the latest report on a node's member. It is zeroed if there is none. */
struct member_report report_member(int id);

/* Returns the latest report on a node's mount. It is zeroed if there is none. */
struct mount_report report_mount(int id);

/* Returns true if reports made after `since_ms` show a leader and a mount that grants locks. */
bool report_serves(int id, int64_t since_ms);

#endif

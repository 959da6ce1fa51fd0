/* The mount options for a cluster, taken together. */
#ifndef FS_CLUSTER_OPTIONS_H
#define FS_CLUSTER_OPTIONS_H

#include "fs/engine/uplink.h"

/* Checks that they fit together, fills in the defaults, and makes paths absolute. Returns false after a message. */
bool cluster_options_check(struct uplink_options *options);

/* Frees their texts. */
void cluster_options_finish(struct uplink_options *options);

#endif

/* The metrics that only a host of a cluster has. Their number does not depend on the hosts or on etcd's members. */
#ifndef FS_UPLINK_METRICS_H
#define FS_UPLINK_METRICS_H

#include "fs/cluster/cluster.h"
#include "fs/net/client.h"

/* Writes them in Prometheus's text format. */
void uplink_metrics(const struct cluster *cluster, const struct client *client, struct text *text);

#endif

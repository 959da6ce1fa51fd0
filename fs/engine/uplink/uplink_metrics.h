/* Writes the metrics that only a host of a cluster has. The number of metrics does not grow with the number of hosts or
 * etcd servers. */
#ifndef FS_UPLINK_METRICS_H
#define FS_UPLINK_METRICS_H

#include "fs/cluster/cluster.h"
#include "fs/net/client.h"

/* Appends the metrics of the cluster and its etcd client to `text`, in Prometheus's text format. */
void uplink_metrics(const struct cluster *cluster, const struct client *client, struct text *text);

#endif

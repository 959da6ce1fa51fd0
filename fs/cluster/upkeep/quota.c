/* A full etcd refuses heartbeats too, and so ends all holds. Hosts warn early and stop writes to files first. */
#include <inttypes.h>
#include <syslog.h>

#include "fs/cluster/replica.h"

#define LOOK_NS (5000 * MS)
#define LOOK_PART 64 /* it also looks whenever the log has grown by this part of the quota */
#define WARN_PERCENT 60
#define TIGHT_PERCENT 75
/* Etcd needs room for the files in several checkpoints, and in the log between them. */
#define COPIES 10

bool quota_is_tight(const struct cluster *cluster)
{
	const struct room space = change_room(cluster->machine->engine, 0, LIMIT_SPACE);

	if ((uint64_t)(space.total - space.free) * 1024 > cluster->quota.size / COPIES)
		return true;
	return cluster->quota.used + cluster->quota.since >=
		cluster->quota.size / 100 * TIGHT_PERCENT;
}

void quota_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	const bool warned = cluster->quota.warned;

	if (reply->quota)
		cluster->quota.size = reply->quota;
	cluster->quota.used = reply->used;
	cluster->quota.since = 0;
	cluster->quota.due_ns = cluster->now.boot_ns + LOOK_NS;
	cluster->quota.warned = reply->used >= cluster->quota.size / 100 * WARN_PERCENT;
	if (cluster->quota.warned && !warned)
		cluster_say(cluster, LOG_WARNING,
			"etcd is filling up: %" PRIu64 " of %" PRIu64
			" MiB are in use, and from %d%% on writes to "
			"files fail; remove files, compact it if no host does, or raise its "
			"--quota-backend-bytes",
			reply->used >> 20, cluster->quota.size >> 20, TIGHT_PERCENT);
}

void quota_run(struct cluster *cluster)
{
	struct errand *errand = &cluster->quota.errand;

	if (!errand->id &&
		(cluster->quota.since > cluster->quota.size / LOOK_PART ||
			is_due(cluster, cluster->quota.due_ns)))
		errand_begin(cluster, errand, 0);
	if (errand_is_due(cluster, errand))
		errand_send(cluster, errand, &(struct etcd_call){.kind = ETCD_STATUS}, 0);
}

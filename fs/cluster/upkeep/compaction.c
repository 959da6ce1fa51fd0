/* Compacts etcd after a checkpoint, and finds out which cluster keeps it from that. See replica.h.
 *
 * Compaction is for all of etcd. A cluster of the first rules has its log in etcd's history, so it stops at the oldest
 * revision that any of those needs. */
#include <stdio.h>

#include "fs/cluster/replica.h"

#define LOOK_NS (5000 * MS)
#define GLANCE_NS (60000 * MS) /* for a host that is no elder, while no cluster needs the history */

void compaction_ask(struct cluster *cluster)
{
	cluster->compaction.wanted = !cluster->config.keeps_history;
	cluster->compaction.floor = 0;
	errand_begin(cluster, &cluster->compaction.errand, 0);
}

static void look_later(struct cluster *cluster)
{
	const bool glances =
		own_session(cluster) && !own_is_elder(cluster) && !cluster->compaction.kept;

	cluster->compaction.floor = 0;
	errand_begin(cluster, &cluster->compaction.errand, glances ? GLANCE_NS : LOOK_NS);
}

void compaction_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	const int name_len = (int)reply->key_len - (int)strlen(POINTERS);
	struct pointer least;

	if (cluster->compaction.floor || !pointer_read(&least, reply)) {
		look_later(cluster);
		return;
	}
	cluster->compaction.kept = least.complete ? 0 : least.older.revision;
	snprintf(cluster->compaction.keeper, sizeof(cluster->compaction.keeper), "%.*s", name_len,
		reply->key + strlen(POINTERS));
	const bool own = strcmp(cluster->compaction.keeper, cluster->config.name) == 0;

	if (own)
		migration_compare(cluster, &least);
	/* The late join of an old host has no entry, and may have come after the checkpoint. */
	if (!cluster->compaction.wanted ||
		(own && least.complete && cluster->last_bare > least.newer.count)) {
		look_later(cluster);
		return;
	}
	cluster->compaction.wanted = false;
	cluster->compaction.floor =
		least.complete ? reply->revision : (int64_t)least.older.revision;
	errand_begin(cluster, &cluster->compaction.errand, 0);
}

void compaction_run(struct cluster *cluster)
{
	struct errand *errand = &cluster->compaction.errand;

	if (!errand->id)
		errand_begin(cluster, errand, 0);
	if (!errand_is_due(cluster, errand))
		return;
	if (!cluster->compaction.floor) {
		errand_send(cluster, errand,
			&(struct etcd_call){
				.kind = ETCD_LEAST, .key = POINTERS, .end = POINTERS_END},
			0);
	} else if (errand->tries) { /* a repeat could reach an etcd that was restored meanwhile */
		look_later(cluster);
	} else {
		errand_send(cluster, errand,
			&(struct etcd_call){
				.kind = ETCD_COMPACT, .revision = cluster->compaction.floor},
			0);
	}
}

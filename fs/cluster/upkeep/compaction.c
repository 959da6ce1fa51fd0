/* Compacts etcd's history after a checkpoint, as far as all clusters that share this etcd allow. See state.h.
 *
 * A compaction applies to all of etcd. A cluster that has not migrated from version 1 of the protocol keeps its log in
 * etcd's history. So the compaction stops at the oldest revision that any such cluster needs. Other programs read a key
 * and then watch it from that revision. To keep those watches from failing, a host notes etcd's current revision, and
 * compacts up to it only a few seconds later. If space is short, the host compacts at once. If other programs have keys in
 * etcd, the host leaves their history alone for as long as etcd has plenty of room. */
#include <stdio.h>
#include <sys/param.h>

#include "fs/cluster/upkeep/state.h"

/* A host reads the checkpoint pointers every LOOK_NS. It waits GLANCE_NS instead if it is not an elder, no cluster
 * needs the history, and no compaction is planned. */
#define LOOK_NS (5000 * MS)
#define GLANCE_NS (60000 * MS)
/* Below this share of the quota, a compaction waits a few seconds in an etcd that only Lokt uses. */
#define AMPLE_PERCENT 25
/* Below this share of the quota, an etcd with other programs' keys is not compacted. */
#define SHARED_PERCENT 50

/* Returns true if etcd has so much room that a compaction can wait a few seconds. In a shared etcd the wait must end before
 * hosts begin to refuse writes to files. */
static bool may_wait(const struct cluster *cluster)
{
	if (cluster->upkeep->sharing.shared)
		return quota_will_last(cluster);
	return quota_is_below(cluster, AMPLE_PERCENT);
}

/* If space is short, other programs' keys make no difference. Nor can the host wait for etcd to fill up if etcd does not
 * report its usage. */
void compaction_ask(struct cluster *cluster)
{
	struct upkeep *upkeep = cluster->upkeep;

	if (!cluster->config.keeps_history && upkeep->quota.used &&
		quota_is_below(cluster, TIGHT_PERCENT)) {
		sharing_search(cluster);
		return;
	}
	upkeep->sharing = (struct sharing){0};
	compaction_plan(cluster);
}

void compaction_plan(struct cluster *cluster)
{
	struct compaction *compaction = &cluster->upkeep->compaction;

	if (cluster->upkeep->sharing.shared && quota_is_below(cluster, SHARED_PERCENT))
		return;
	compaction->wanted = !cluster->config.keeps_history;
	/* The next read of the pointers is scheduled already, and soon enough. */
	if (compaction->noted && may_wait(cluster))
		return;
	compaction->floor = 0;
	retry_call_begin(cluster, &compaction->retry_call, 0);
}

static void look_later(struct cluster *cluster)
{
	struct compaction *compaction = &cluster->upkeep->compaction;
	const bool glances = own_session(cluster) && !own_is_elder(cluster) && !compaction->kept &&
		!compaction->noted;

	compaction->floor = 0;
	retry_call_begin(cluster, &compaction->retry_call, glances ? GLANCE_NS : LOOK_NS);
}

/* Handles the reply to a compaction, or to the read of the checkpoint pointer that needs the oldest history. After that
 * read, chooses how far to compact: not past that history, and not past the revision noted at the previous read unless
 * space is short (rules "migration" and "spare" in ../README.md). */
void compaction_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	struct compaction *compaction = &cluster->upkeep->compaction;
	const int name_len = (int)reply->key_len - (int)strlen(POINTERS);
	struct checkpoint_pointer least;

	if (compaction->floor || !checkpoint_pointer_read(&least, reply)) {
		look_later(cluster);
		return;
	}
	compaction->kept = least.complete ? 0 : least.older.revision;
	snprintf(compaction->keeper, sizeof(compaction->keeper), "%.*s", name_len,
		reply->key + strlen(POINTERS));
	const bool own = strcmp(compaction->keeper, cluster->config.name) == 0;

	/* Do not compact if a batch after the checkpoint exists only in the history. That can be the delayed join of a
	 * host that knows only version 1. */
	if (own && !migration_compare(cluster, &least)) {
		look_later(cluster);
		return;
	}
	const int64_t newest = compaction->wanted ? reply->revision : 0;
	const bool hurries = newest && !may_wait(cluster);

	compaction->floor = MIN(hurries ? newest : compaction->noted,
		least.complete ? reply->revision : (int64_t)least.older.revision);
	compaction->noted = hurries ? 0 : newest;
	compaction->wanted = false;
	if (compaction->floor)
		retry_call_begin(cluster, &compaction->retry_call, 0);
	else
		look_later(cluster);
}

void compaction_run(struct cluster *cluster)
{
	struct compaction *compaction = &cluster->upkeep->compaction;
	struct retry_call *retry_call = &compaction->retry_call;

	if (!retry_call->id)
		retry_call_begin(cluster, retry_call, 0);
	if (!retry_call_is_due(cluster, retry_call))
		return;
	if (!compaction->floor) {
		retry_call_send(cluster, retry_call,
			&(struct etcd_call){
				.kind = ETCD_LEAST, .key = POINTERS, .end = POINTERS_END},
			0);
	} else if (retry_call->tries) {
		/* Do not retry a compaction, because the retry could reach an etcd that was restored from a backup
		 * meanwhile. */
		look_later(cluster);
	} else {
		cluster->upkeep->trim.sweeps = true;
		retry_call_send(cluster, retry_call,
			&(struct etcd_call){.kind = ETCD_COMPACT, .revision = compaction->floor},
			0);
	}
}

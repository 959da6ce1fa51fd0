/* Saves what a host must remember across a restart of its server, or for its next mount. See host.h. */
#include <syslog.h>

#include "fs/carry/barrier.h"
#include "fs/cluster/host/host.h"

void epoch_remember(struct cluster *cluster)
{
	struct membership *membership = cluster->membership;

	if (membership->persisted.epoch < cluster->machine->epoch) {
		membership->persisted.epoch = cluster->machine->epoch;
		cluster->ops.remember(cluster->ops.context);
	}
}

void progress_remember(struct cluster *cluster)
{
	struct membership *membership = cluster->membership;

	epoch_remember(cluster);
	lead_limit(cluster);
	in_this_order();
	membership->count = 0;
	in_this_order();
	membership->history = cluster->machine->history;
	in_this_order();
	membership->count = cluster->machine->count;
	cluster->applied_ns = cluster->now.boot_ns;
}

void cluster_meta_remember(struct cluster *cluster, const char *cluster_meta)
{
	memcpy(cluster->cluster_meta, cluster_meta, CLUSTER_META_LEN);
	if (cluster->membership->persisted.cluster)
		return;
	cluster->membership->persisted.cluster = hash_bits(cluster_meta);
	cluster->ops.remember(cluster->ops.context);
}

void restore_remember(struct cluster *cluster)
{
	/* If the log's epoch is higher, another host has already reported the restore. */
	if (cluster->membership->persisted.epoch < cluster->machine->epoch)
		return;
	cluster->membership->persisted.epoch++;
	cluster->ops.remember(cluster->ops.context);
}

void disowned_remember(struct cluster *cluster, bool disowned)
{
	cluster->membership->persisted.disowned = disowned;
	cluster->ops.remember(cluster->ops.context);
}

uint64_t cluster_identity(const struct cluster *cluster, struct last_join *last_join)
{
	*last_join = cluster->config.last_join;
	return cluster->config.card.id;
}

static void clone_become(struct cluster *cluster)
{
	cluster->config.card.id = clone_id(&cluster->config.card);
	cluster_say(cluster, LOG_WARNING,
		"this host has a new id in %s: "
		"another machine has used the old one, so the state directory was copied or is an older backup; "
		"leave that directory as it is, and give each clone a host name of its own",
		cluster->config.name);
}

/* The mount's id is saved before the join, so no mount can join from this state directory without being recorded there.
 * If the log shows a later join by another mount with the same host id, this directory is a copy (rule "twins" in
 * ../README.md). */
void last_join_update(struct cluster *cluster)
{
	struct last_join *last_join = &cluster->config.last_join;

	if (last_join->mount == cluster->membership->mount)
		return;
	if (last_join->mount &&
		boot_is_copy(cluster->machine, &cluster->config.card, last_join->mount,
			last_join->count))
		clone_become(cluster);
	*last_join = (struct last_join){cluster->membership->mount, cluster->machine->count};
	cluster->ops.remember(cluster->ops.context);
}

void identity_update(struct cluster *cluster)
{
	if (boot_host_id(cluster->machine, &cluster->config.card) == cluster->config.card.id)
		return;
	clone_become(cluster);
	cluster->ops.remember(cluster->ops.context);
}

/* membership::ordinal is not reset, because the daemon uses it to recognize the holds of earlier sessions. */
void identity_redraw(struct cluster *cluster)
{
	cluster->membership->mount = cluster->ops.draw(cluster->ops.context) | 1;
	in_this_order();
	cluster->config.card.id = cluster->ops.draw(cluster->ops.context) | 1;
	cluster->config.last_join = (struct last_join){0};
}

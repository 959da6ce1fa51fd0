/* Brings a cluster of the first rules from etcd's history to entries. See replica.h.
 *
 * Its batches have no entries, and hosts send such batches until they have seen the rules rise. Once all have reported that,
 * a checkpoint makes the history unnecessary, and its pointer says so. */
#include "fs/cluster/replica.h"

void migration_note(struct cluster *cluster, uint64_t count)
{
	if (cluster->history_needed < count)
		cluster->history_needed = count;
}

/* The host that was to store the last checkpoint of the migration may have failed. That needs another checkpoint, but no new
 * reports, which idle hosts would not send. */
void migration_compare(struct cluster *cluster, const struct pointer *pointer)
{
	if (!pointer->complete)
		migration_note(cluster, 1);
	else if (pointer->newer.count >= cluster->history_needed)
		cluster->history_needed = 0;
}

bool migration_is_ripe(const struct cluster *cluster)
{
	sessions_each(session, cluster->machine)
		if (session->report.applied < cluster->history_needed)
			return false;
	return rules_of(cluster->machine)->entries;
}

bool migration_asks(const struct cluster *cluster)
{
	return cluster->history_needed && migration_is_ripe(cluster) &&
		!checkpoint_is_busy(cluster);
}

/* One request is enough, so the other hosts wait for their next batch. */
bool migration_needs_batch(const struct cluster *cluster, const struct session *own)
{
	if (!cluster->history_needed || !rules_of(cluster->machine)->entries)
		return false;
	return own->report.applied < cluster->history_needed ||
		(own == session_after(cluster->machine, NULL) && migration_asks(cluster));
}

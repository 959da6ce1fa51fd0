/* Keeps etcd small: stores checkpoints, deletes the entries before them, compacts, and watches the quota. */
#ifndef FS_CLUSTER_UPKEEP_UPKEEP_H
#define FS_CLUSTER_UPKEEP_UPKEEP_H

#include "fs/cluster/host/host.h"

/* upkeep.c */

void upkeep_init(struct cluster *cluster);
void upkeep_finish(struct cluster *cluster);

/* Take a reply if it is for this folder, and send the calls that are due. */
void upkeep_receive(struct cluster *cluster, const struct etcd_reply *reply);
void upkeep_run(struct cluster *cluster);

/* Returns true while a host that leaves should finish a checkpoint, or the deletion after it. */
bool upkeep_is_busy(const struct cluster *cluster);

/* Add this folder's numbers to the metrics, and its members to the status. */
void upkeep_figures(const struct cluster *cluster, struct cluster_figures *figures);
void upkeep_view(const struct cluster *cluster, struct text *text);

/* checkpoint.c */

/* Computes a checkpoint if this batch made one due, and notes whether its sender confirms one. `differs`: the chain of a live
 * session differs from this host's. */
void checkpoint_note(struct cluster *cluster, const struct session *sender,
	const struct batch *batch, bool differs);

/* Gives up the checkpoint that is being stored, and the deletion of entries. */
void checkpoint_drop(struct cluster *cluster);

/* Notes that the newest checkpoint in etcd is damaged. */
void checkpoint_damaged(struct cluster *cluster);

/* Returns batch::asks and report::checkpoint for this host's next batch. */
bool checkpoint_is_wanted(const struct cluster *cluster);
uint64_t checkpoint_hash(const struct cluster *cluster);

/* migrate.c */

/* Starts over from the pointer that a load has read. */
void migration_begin(struct cluster *cluster, const struct pointer *pointer);

/* Notes whether the batch with this count has an entry. `before` are the rules in force before that batch. */
void migration_note(
	struct cluster *cluster, uint64_t count, bool has_entry, const struct rules *before);

/* Returns true if the migration waits for a batch of this host. */
bool migration_needs_batch(const struct cluster *cluster, const struct session *own);

/* quota.c */

/* Counts the bytes of a batch. */
void quota_note(struct cluster *cluster, size_t len);

/* Returns true if files must not grow, to leave etcd's last room to the heartbeats. */
bool quota_is_tight(const struct cluster *cluster);

/* Returns true if a reply is the status of one member. Its revision may be old. */
bool quota_awaits(const struct cluster *cluster, const struct etcd_reply *reply);

#endif

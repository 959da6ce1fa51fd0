/* Notices that this host's log differs from that of etcd or of other hosts. The three causes have different remedies:
 *
 * restore.c   etcd went back to a backup         all sessions end, and tokens jump ahead
 * split.c     etcd's members have other logs     the hosts that see it stop granting
 * dispute.c   a host has computed other lines    the minority leaves */
#ifndef FS_CLUSTER_CHECKS_CHECKS_H
#define FS_CLUSTER_CHECKS_CHECKS_H

#include "fs/cluster/host/host.h"

/* What a load of the state has found out about a possible restore of etcd from a backup. The load compares etcd's log
 * with the last batch and the last audit line that this host had seen before, and reads the etcd key "etcd-id". */
struct evidence {
	/* The load replays the log up to the last batch that this mount had applied before. `same_batch` is true if the
	 * batches up to there are the ones that this mount applied, and `other_batch` if they differ. Both are false if
	 * the load has not passed through that batch. */
	bool same_batch, other_batch;
	/* True if the loaded log has a different line at the number of the last line in this host's audit log. */
	bool other_line;
	/* True if etcd's own cluster id differs from the id that a host has stored in the key "etcd-id". */
	bool other_etcd;
	/* Number of restores that the cluster had counted when a host last wrote the key "etcd-id". */
	uint64_t restores;
};

/* restore.c */

/* Returns true if this host's audit log has lines that are missing from `loaded`, the state just read from etcd. */
bool lines_are_lost(
	const struct cluster *cluster, const struct machine *loaded, struct evidence evidence);

/* Returns true if `loaded`, the state just read from etcd, lacks batches, audit lines, sessions or fencing tokens that
 * this host has already seen. That means that etcd was restored from a backup. */
bool history_is_lost(
	const struct cluster *cluster, const struct machine *loaded, struct evidence evidence);

/* Returns true if etcd's cluster id has changed, which shows a restore from a backup, and this host has yet to arrange
 * for that restore to be reported. Returns false if the log has already counted the restore. Also returns false if this
 * host's next join will report a restore anyway, because its saved epoch is ahead of the log's. */
bool move_is_unreported(
	const struct cluster *cluster, const struct machine *loaded, struct evidence evidence);

/* Resets the comparison with other hosts' logs after a load of the state. If `restored` is true, etcd was restored from a
 * backup. The host then logs an error and gives up its session, and its next join reports the restore. */
void checks_loaded(struct cluster *cluster, bool restored);

/* split.c */

/* Checks whether the sender of the next batch, `bytes`, has followed the same log as this host. Returns NEVER if the
 * batch may be applied. Otherwise returns the delay in ns after which the host must load the state again. Also gives up
 * this host's session if the batch proves that etcd's servers have different logs. */
uint64_t split_check(struct cluster *cluster, struct bytes bytes);

void checks_finish(struct cluster *cluster);

/* dispute.c */

/* Records the hash of this host's audit log after `batch`, and compares an earlier such hash with the one that `sender`
 * reports in the batch. If the hosts' logs differ, this host may stop granting or leave. Without a `sender` (NULL),
 * `batch` is not read. */
void chains_compare(struct cluster *cluster, struct session *sender, const struct batch *batch);

/* Returns true if another live host has reported a hash of its audit log that differs from this host's. */
bool chains_differ(const struct cluster *cluster);

/* Schedules a batch as this host's vote if the hosts' audit logs differ, no side has a majority yet, and it is this
 * host's turn to vote. The batch carries the hash of this host's audit log. */
void dispute_run(struct cluster *cluster);

#endif

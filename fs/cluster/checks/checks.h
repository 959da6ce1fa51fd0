/* Declares the checks that this host has the same history as etcd and the other hosts. Each file detects one fault:
 *
 * file        fault                                        remedy
 * restore.c   etcd was restored from a backup              all sessions end, and tokens jump ahead
 * split.c     etcd's servers have different logs           the hosts that notice stop granting locks
 * dispute.c   hosts have computed different audit lines    the minority leaves the cluster */
#ifndef FS_CLUSTER_CHECKS_CHECKS_H
#define FS_CLUSTER_CHECKS_CHECKS_H

#include "fs/cluster/host/host.h"

/* The signs of a restore of etcd that a host collects while it loads the cluster's state. The host compares the loaded
 * log with the last batch and the last audit line that it saw before, and reads the etcd key "etcd-id". */
struct evidence {
	/* `same_batch` is true if the loaded log begins with exactly the batches that this mount had applied before the
	 * load. `other_batch` is true if it begins with different ones. Both are false if the load has not been able to
	 * compare them. */
	bool same_batch, other_batch;
	/* True if the load has recomputed the last line of this host's audit log, and got a different line. */
	bool other_line;
	/* True if the id that etcd reports for its own cluster has changed since a host saved it in the key "etcd-id". */
	bool other_etcd;
	/* Number of restores of etcd so far, as saved in the key "etcd-id" together with etcd's cluster id. */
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

/* Returns true if this host must report a restore of etcd because etcd's cluster id has changed. Returns false if
 * `loaded`, the state just read from etcd, already counts that restore, or if this host's next join will report one
 * anyway. */
bool move_is_unreported(
	const struct cluster *cluster, const struct machine *loaded, struct evidence evidence);

/* Call this after loading the cluster's state. It discards the hashes that were kept for comparison with other hosts.
 * If `restored` is true, it also logs that etcd was restored and gives up the session. The next join then reports the
 * restore. */
void checks_loaded(struct cluster *cluster, bool restored);

/* split.c */

/* Checks that the sender of the next batch, `bytes`, has applied the same batches as this host. Returns NEVER if the
 * batch may be applied. Otherwise this host must reload the cluster's state, and the result is the delay in ns before
 * it does. If the batch proves that etcd's servers have different logs, this host also gives up its session. */
uint64_t split_check(struct cluster *cluster, struct bytes bytes);

void checks_finish(struct cluster *cluster);

/* dispute.c */

/* Checks the audit log's hash that `sender` reports in `batch` against this host's hash at the same point. If they
 * differ, this host may stop granting locks or leave the cluster. Also saves this host's current hash for later checks.
 * If `sender` is NULL, `batch` is not read. */
void chains_compare(struct cluster *cluster, struct session *sender, const struct batch *batch);

/* Returns true if another live host has reported a hash of its audit log that differs from this host's. */
bool chains_differ(const struct cluster *cluster);

/* Casts this host's vote when its turn comes, if the hosts' audit logs differ and no side has a majority yet. The vote
 * is a batch, which carries the hash of this host's audit log. */
void dispute_run(struct cluster *cluster);

#endif

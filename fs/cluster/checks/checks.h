/* Notices that this host's log differs from that of etcd or of other hosts. The three causes have different remedies:
 *
 * restore.c   etcd went back to a backup         all sessions end, and tokens jump ahead
 * split.c     etcd's members have other logs     the hosts that see it stop granting
 * dispute.c   a host has computed other lines    the minority leaves */
#ifndef FS_CLUSTER_CHECKS_CHECKS_H
#define FS_CLUSTER_CHECKS_CHECKS_H

#include "fs/cluster/host/host.h"

/* Evidence of a restore: how the loaded log compares with this host's last batch and last line, and what the key "etcd-id" has. */
struct evidence {
	bool same_batch, other_batch; /* at the count of its last batch */
	bool other_line;              /* at the last line of its audit log */
	bool other_etcd;              /* the key names another etcd */
	uint64_t restores;            /* the number of restores in that key */
};

/* restore.c */

/* Returns true if the audit log has lines that a machine which was just loaded lacks. */
bool lines_are_lost(
	const struct cluster *cluster, const struct machine *loaded, struct evidence evidence);

/* Returns true if that machine lacks anything that this host has seen. */
bool history_is_lost(
	const struct cluster *cluster, const struct machine *loaded, struct evidence evidence);

/* Returns true if etcd's cluster id has changed, and the restore still needs a report. Returns false if a host has reported it,
 * or if this host's saved epoch will cause a report anyway. */
bool move_is_unreported(
	const struct cluster *cluster, const struct machine *loaded, struct evidence evidence);

/* Starts the checks over for the machine that now serves. If etcd was restored, it gives the session up, and the next join
 * reports the restore. */
void checks_loaded(struct cluster *cluster, bool restored);

/* split.c */

/* Returns NEVER if the next batch may be applied. If it comes from another log, returns the time until the host must load
 * again. It may give the session up. */
uint64_t split_check(struct cluster *cluster, struct bytes bytes);

void checks_finish(struct cluster *cluster);

/* dispute.c */

/* Keeps this host's chain after a batch, and compares it with that of the batch's sender, which may be NULL. */
void chains_compare(struct cluster *cluster, struct session *sender, const struct batch *batch);

/* Returns true if the chain of a live session differs from this host's. */
bool chains_differ(const struct cluster *cluster);

/* Commits this host's vote if a dispute lasts until its turn. */
void dispute_run(struct cluster *cluster);

#endif

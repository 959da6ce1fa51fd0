/* Deletes the entries that no checkpoint needs any more, and then has etcd compacted. See replica.h.
 *
 * A batch that was long on its way has an earlier key than its place in the log. If the range has such a one that is still
 * needed, nothing is deleted, and the next attempt leaves a wider margin. */
#include <sys/param.h>

#include "fs/cluster/replica.h"

#define FIRST_MARGIN 8 /* revisions */
#define SLICE 64       /* revisions; etcd does nothing else while it deletes their entries */
#define SLICES_MAX 32
#define CUT_BYTES (1 << 20) /* deleting entries takes at most as long as moving so many */

static void cut_continue(struct cluster *cluster, bool done)
{
	cluster->cut.errand.id = 0;
	if (!done && cluster->cut.margin < cluster->cut.revision) {
		errand_begin(cluster, &cluster->cut.errand, 0);
	} else if (cluster->cut.compacts) {
		cluster->cut.compacts = false;
		compaction_ask(cluster);
	}
}

void cut_begin(struct cluster *cluster)
{
	pointer_write(&cluster->store.pointer, cluster->cut.pointer);
	cluster->cut.revision = cluster->store.kept;
	cluster->cut.margin = FIRST_MARGIN;
	cluster->cut.slices = MIN(cluster->store.span / SLICE, SLICES_MAX);
	cluster->cut.compacts |= cluster->store.compacts;
	if (FIRST_MARGIN + cluster->cut.slices * SLICE >= cluster->cut.revision)
		cluster->cut.slices = 0;
	cut_continue(cluster, false);
}

void cut_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	if (cluster->cut.slices > 0) {
		cluster->cut.slices--;
		errand_begin(cluster, &cluster->cut.errand, YIELD_NS);
		return;
	}
	cluster->cut.margin *= 4;
	cut_continue(cluster, reply->succeeded);
}

void cut_run(struct cluster *cluster)
{
	const uint64_t revision = cluster->cut.revision;
	char from[KEY_ROOM], to[KEY_ROOM];

	if (!errand_is_due(cluster, &cluster->cut.errand))
		return;
	struct etcd_call call = txn_guarded(cluster);

	entry_key(cluster, 0, 0, from);
	entry_key(cluster, revision - cluster->cut.margin - cluster->cut.slices * SLICE, 0, to);
	call.compares[2] = (struct etcd_compare){
		.key = cluster->pointer_key, .test = ETCD_VALUE_IS, .value = cluster->cut.pointer};
	call.compares[3] = (struct etcd_compare){
		.key = from, .test = ETCD_PUT_BEFORE, .version = (int64_t)revision, .end = to};
	call.changes[0] = (struct etcd_change){.key = from, .end = to};
	errand_send(cluster, &cluster->cut.errand, &call, CUT_BYTES);
}

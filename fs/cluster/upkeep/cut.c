/* Deletes from etcd the old batches that no stored checkpoint needs any more, and then asks for a compaction.
 * See state.h.
 *
 * A batch's key contains the last etcd revision that its sender saw, so a delayed batch has an older key than its place
 * in the log suggests. If the range of keys to delete includes such a batch that is still needed, the transaction fails.
 * The next attempt then ends the range earlier. */
#include <sys/param.h>

#include "fs/cluster/upkeep/state.h"

#define FIRST_MARGIN 8 /* revisions */
#define SLICE 64       /* revisions; etcd does nothing else while it deletes their entries */
#define SLICES_MAX 32
#define CUT_BYTES (1 << 20) /* deleting entries takes at most as long as moving so many */

static void cut_continue(struct cluster *cluster, bool done)
{
	struct cut *cut = &cluster->upkeep->cut;

	cut->retry_call.id = 0;
	if (!done && cut->margin < cut->revision) {
		retry_call_begin(cluster, &cut->retry_call, 0);
	} else if (cut->compacts) {
		cut->compacts = false;
		compaction_ask(cluster);
	}
}

void cut_begin(struct cluster *cluster)
{
	struct writer *writer = &cluster->upkeep->writer;
	struct cut *cut = &cluster->upkeep->cut;

	pointer_write(&writer->pointer, cut->pointer);
	cut->revision = writer->kept;
	cut->margin = FIRST_MARGIN;
	cut->slices = MIN(writer->span / SLICE, SLICES_MAX);
	cut->compacts |= writer->compacts;
	if (FIRST_MARGIN + cut->slices * SLICE >= cut->revision)
		cut->slices = 0;
	cut_continue(cluster, false);
}

void cut_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	struct cut *cut = &cluster->upkeep->cut;

	if (cut->slices > 0) {
		cut->slices--;
		retry_call_begin(cluster, &cut->retry_call, YIELD_NS);
		return;
	}
	cut->margin *= 4;
	cut_continue(cluster, reply->succeeded);
}

/* Rule "entries". */
void cut_run(struct cluster *cluster)
{
	struct cut *cut = &cluster->upkeep->cut;
	const uint64_t revision = cut->revision;
	char from[KEY_ROOM], to[KEY_ROOM];

	if (!retry_call_is_due(cluster, &cut->retry_call))
		return;
	struct etcd_call call = txn_guarded(cluster);

	entry_key(cluster, 0, 0, from);
	entry_key(cluster, revision - cut->margin - cut->slices * SLICE, 0, to);
	call.compares[2] = (struct etcd_compare){
		.key = cluster->pointer_key, .test = ETCD_VALUE_IS, .value = cut->pointer};
	call.compares[3] = (struct etcd_compare){
		.key = from, .test = ETCD_PUT_BEFORE, .version = (int64_t)revision, .end = to};
	call.changes[0] = (struct etcd_change){.key = from, .end = to};
	retry_call_send(cluster, &cut->retry_call, &call, CUT_BYTES);
}

/* Deletes from etcd the old batches that no stored checkpoint needs any more, and then asks for a compaction.
 * See state.h.
 *
 * A batch's key contains the last etcd revision that its sender saw, so a delayed batch has an older key than its place
 * in the log suggests. If the range of keys to delete includes such a batch that is still needed, the transaction fails.
 * The next attempt then ends the range earlier. */
#include <sys/param.h>

#include "fs/cluster/upkeep/state.h"

/* The first value of log_trim::margin, in revisions. */
#define FIRST_MARGIN 8
/* Each small deletion ends this many revisions after the previous one, since etcd does nothing else while it
 * deletes. */
#define SLICE 64
#define SLICES_MAX 32
/* The deletions overlap those of the previous checkpoint by this many revisions, since those may not have finished. */
#define OVERLAP 4096
/* A deletion gets the same timeout as a call that transfers this many bytes. */
#define LOG_TRIM_BYTES (1 << 20)

static void log_trim_continue(struct cluster *cluster, bool done)
{
	struct log_trim *trim = &cluster->upkeep->trim;

	trim->retry_call.id = 0;
	if (!done && trim->margin < trim->revision) {
		retry_call_begin(cluster, &trim->retry_call, 0);
	} else if (trim->compacts) {
		trim->compacts = false;
		compaction_ask(cluster);
	}
}

void log_trim_begin(struct cluster *cluster)
{
	struct writer *writer = &cluster->upkeep->writer;
	struct log_trim *trim = &cluster->upkeep->trim;

	checkpoint_pointer_write(&writer->pointer, trim->pointer);
	trim->revision = writer->kept;
	trim->margin = FIRST_MARGIN;
	trim->slices = MIN(writer->span / SLICE, SLICES_MAX);
	trim->start = writer->was_kept - MIN(writer->was_kept, OVERLAP);
	trim->compacts |= writer->compacts;
	if (FIRST_MARGIN + trim->slices * SLICE >= trim->revision)
		trim->slices = 0;
	log_trim_continue(cluster, false);
}

void log_trim_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	struct log_trim *trim = &cluster->upkeep->trim;

	if (trim->slices > 0) {
		trim->slices--;
		retry_call_begin(cluster, &trim->retry_call, YIELD_NS);
		return;
	}
	trim->margin *= 4;
	trim->sweeps &= !reply->succeeded;
	log_trim_continue(cluster, reply->succeeded);
}

/* The deletion takes effect only if the checkpoint pointer is unchanged, and if every batch in the range is older than
 * the oldest one to keep (rule "entries" in ../README.md). */
void log_trim_run(struct cluster *cluster)
{
	struct log_trim *trim = &cluster->upkeep->trim;
	const uint64_t revision = trim->revision;
	const uint64_t end = revision - trim->margin - trim->slices * SLICE;
	/* A host with compact=no does not know when etcd was compacted. */
	const bool sweeps = !trim->slices && (trim->sweeps || cluster->config.keeps_history);
	char from[KEY_ROOM], to[KEY_ROOM];

	if (!retry_call_is_due(cluster, &trim->retry_call))
		return;
	struct etcd_call call = txn_guarded(cluster);

	entry_key(cluster, sweeps ? 0 : MIN(trim->start, end), 0, from);
	entry_key(cluster, end, 0, to);
	call.compares[2] = (struct etcd_compare){
		.key = cluster->pointer_key, .test = ETCD_VALUE_IS, .value = trim->pointer};
	call.compares[3] = (struct etcd_compare){
		.key = from, .test = ETCD_PUT_BEFORE, .version = (int64_t)revision, .end = to};
	call.changes[0] = (struct etcd_change){.key = from, .end = to};
	retry_call_send(cluster, &trim->retry_call, &call, LOG_TRIM_BYTES);
}

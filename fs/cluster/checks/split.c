/* Detects a split brain, in which etcd's servers have different copies of the cluster's log. See checks.h.
 *
 * The sign is a batch whose sender has applied different batches than this host. A restore of etcd can explain one such
 * batch per session, since a host has only one batch in flight. A second one proves a split. Both sides could then
 * grant the same lock, so a host that sees the proof stops granting. */
#include <syslog.h>

#include "fs/cluster/checks/state.h"

#define LOOK_NS (1000 * MS) /* delay of the reload after a split is proven */

static bool history_differs(const struct cluster *cluster, const struct report *report)
{
	const struct chain_note *note = &cluster->checks->chains[report->applied % CHAINS];

	return note->count == report->applied && note->history != report->history;
}

/* Returns true if `batch` does not fit this host's log. Either the log has the session's previous batch at a position
 * that the sender had not reached, or the log has ended the session. A delayed copy of an ended session's earlier batch
 * does not count. */
static bool is_out_of_step(const struct machine *machine, const struct batch *batch)
{
	sessions_with(sender, machine, BY_MOUNT, batch->sender.mount) {
		if (sender->id.ordinal == batch->sender.ordinal)
			return sender->ended ? batch->report.sent_ns > sender->report.sent_ns
					     : batch->report.applied < sender->last;
	}
	return false;
}

/* Adds the session `id` to the suspects. Returns true if it was among them already. */
static bool is_suspected(struct cluster *cluster, struct session_id id)
{
	array_each(each, &cluster->checks->suspects)
		if (each->mount == id.mount && each->ordinal == id.ordinal)
			return true;
	cluster->checks->suspects.failed = false;
	array_add(&cluster->checks->suspects, id);
	return false;
}

static void split_stop(struct cluster *cluster)
{
	cluster_say(cluster, LOG_CRIT,
		"etcd's members differ: "
		"other hosts see another log of %s, so this host's locks are lost, and it grants none; "
		"replace the faulty member as in Lokt's examples/etcd.md",
		cluster->config.name);
	join_bar(cluster);
	own_lose(cluster, NULL);
}

/* A split is proven once two batches from the same session have not fitted this host's log. This host then also reloads
 * the state, since the next etcd member that it uses may have the other log (rule "split" in ../README.md). */
uint64_t split_check(struct cluster *cluster, struct bytes bytes)
{
	struct pack pack = pack_reader(bytes);
	struct batch batch = {0};

	batch_pack(&pack, &batch);
	if (pack.bad)
		return NEVER;
	const bool differs = history_differs(cluster, &batch.report);

	if (batch.kind == BATCH_EVENTS && (differs || is_out_of_step(cluster->machine, &batch)) &&
		is_suspected(cluster, batch.sender)) {
		split_stop(cluster);
		return LOOK_NS;
	}
	/* Reload if the histories differ, because this host may be the one that has missed a restore. */
	return differs ? 0 : NEVER;
}

void checks_finish(struct cluster *cluster)
{
	array_finish(&cluster->checks->suspects);
}

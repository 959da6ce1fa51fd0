/* Notices batches whose sender has applied another log than this host. See replica.h.
 *
 * After a restore, each session can send one such batch: it sends the next only once that one has come back. A second one
 * shows that etcd's members have different logs. Their hosts would grant each lock independently, so those that see it stop. */
#include <sys/param.h>
#include <syslog.h>

#include "fs/cluster/replica.h"

#define LOOK_NS (1000 * MS) /* until a host that has stopped loads again */

static bool history_differs(const struct cluster *cluster, const struct report *report)
{
	const size_t at = report->applied % CHAINS;

	return cluster->chains[at].count == report->applied &&
		cluster->chains[at].history != report->history;
}

/* Returns true if this log has the session's previous batch in a later place than the sender's log, or has ended the session.
 * Late copies of the batches that it has had do not count. */
static bool is_out_of_step(const struct machine *machine, const struct batch *batch)
{
	sessions_with(sender, machine, BY_MOUNT, batch->sender.mount) {
		if (sender->id.ordinal == batch->sender.ordinal)
			return sender->ended ? batch->report.sent_ns > sender->report.sent_ns
					     : batch->report.applied < sender->last;
	}
	return false;
}

/* Returns true if a session is suspected already. It is from now on. */
static bool is_suspected(struct cluster *cluster, struct session_id id)
{
	array_each(each, &cluster->split.suspects)
		if (each->mount == id.mount && each->ordinal == id.ordinal)
			return true;
	cluster->split.suspects.failed = false;
	array_add(&cluster->split.suspects, id);
	return false;
}

/* It loads again, since its next member may have the other log. */
static void split_stop(struct cluster *cluster)
{
	cluster_say(cluster, LOG_CRIT,
		"etcd's members differ: other hosts see another log of %s, so this host's locks "
		"are lost, and it grants none; replace the faulty member as in lokt-cluster(7)",
		cluster->config.name);
	cluster->split.open = true;
	own_lose(cluster, NULL);
	load_begin(cluster, LOOK_NS);
}

bool split_admits(struct cluster *cluster, struct bytes bytes)
{
	struct pack pack = pack_reader(bytes);
	struct batch batch = {0};

	batch_pack(&pack, &batch);
	if (pack.bad)
		return true;
	const bool differs = history_differs(cluster, &batch.report);

	if (batch.kind == BATCH_EVENTS && (differs || is_out_of_step(cluster->machine, &batch)) &&
		is_suspected(cluster, batch.sender))
		split_stop(cluster);
	else if (differs) /* this host may be the one that has missed a restore */
		load_begin(cluster, 0);
	return cluster->load.step == LOAD_NONE;
}

void split_loaded(struct cluster *cluster, bool restored)
{
	cluster->split.quiet_ns = cluster->now.boot_ns +
		MAX(longest_ttl_ns(cluster->machine), cluster->config.card.ttl_ms * MS);
	if (restored)
		cluster->split.suspects.count = 0;
}

bool split_lasts(struct cluster *cluster)
{
	cluster->split.open = cluster->split.open && !is_due(cluster, cluster->split.quiet_ns);
	return cluster->split.open;
}

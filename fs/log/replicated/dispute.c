/* Hosts whose chains differ after the same batches. The minority leaves, and without a majority nobody grants. */
#include <syslog.h>

#include "replica.h"

bool history_differs(const struct cluster *cluster, struct bytes bytes)
{
	struct pack pack = pack_reader(bytes);
	struct batch batch = {0};

	batch_pack(&pack, &batch);
	const size_t at = batch.report.applied % CHAINS;

	return !pack.bad && cluster->chains[at].count == batch.report.applied &&
		cluster->chains[at].history != batch.report.history;
}

static void vote_note(struct cluster *cluster, struct session *sender, const struct report *report)
{
	const size_t at = report->applied % CHAINS;

	if (report->applied == 0 || cluster->chains[at].count != report->applied)
		return;
	if (cluster->chains[at].seq == report->seq && cluster->chains[at].h == report->h) {
		sender->agrees = report->applied;
		sender->differs = 0;
	} else if (!sender->differs) {
		sender->differs = report->applied;
		commit_urge(cluster, 0); /* the others need this host's vote */
	}
}

static void minority_leave(struct cluster *cluster)
{
	cluster_say(cluster, LOG_CRIT,
		"this host has left %s, and its locks are lost: its audit log differs from that of "
		"most hosts; "
		"check its memory and its version of loktfs, then mount again",
		cluster->config.name);
	audit_flush(cluster);
	cluster->membership->lasting.disowned = true;
	cluster->ops.remember(cluster->ops.context);
	own_end(cluster);
}

/* An agreement counts only if it is as recent as the first difference. */
static void votes_count(struct cluster *cluster)
{
	const struct session *first = NULL;
	unsigned hosts = 1, agree = 1, differ = 0;

	sessions_each(session, cluster->machine) if (session->differs &&
		(!first || session->differs < first->differs)) first = session;
	cluster->own.disputed = false;
	if (!first)
		return;
	sessions_each(session, cluster->machine)
	{
		if (session->id.mount == cluster->membership->mount)
			continue;
		hosts++;
		differ += session->differs != 0;
		agree += !session->differs && session->agrees >= first->differs;
	}
	cluster->own.disputed = 2 * agree <= hosts;
	if (2 * differ > hosts)
		minority_leave(cluster);
	else if (cluster->own.disputed)
		cluster_say(cluster, LOG_CRIT,
			"no locks are granted: the audit log of %s differs from this host's; "
			"if no majority decides, compare the two and stop the faulty host",
			first->card.name);
}

void chains_compare(struct cluster *cluster, struct session *sender, const struct batch *batch)
{
	const struct machine *machine = cluster->machine;
	const size_t at = machine->count % CHAINS;

	cluster->chains[at].count = machine->count;
	cluster->chains[at].history = machine->history;
	cluster->chains[at].seq = machine->chain.head.seq;
	cluster->chains[at].h = hash_bits(machine->chain.head.h);
	if (sender && sender->id.mount != cluster->membership->mount)
		vote_note(cluster, sender, &batch->report);
	votes_count(cluster);
}

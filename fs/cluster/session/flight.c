/* The proposals that have left the queue, until a batch has brought them into the log. See replica.h.
 *
 * If etcd finds a batch too large, another member may still take a copy of it. So an empty batch competes for the same
 * serial. If that one lands, the proposals go again in smaller batches, and one that is too large by itself fails. */
#include "fs/cluster/requests/ticket.h"

/* Returns the bytes of the first proposals that fit into `most`. It is at least one, if there is any. */
static size_t proposals_fit(const struct text *proposals, size_t most)
{
	struct pack pack = pack_reader((struct bytes){proposals->data, proposals->len});
	size_t len = 0;

	if (proposals->len <= most)
		return proposals->len;
	while (pack_has_more(&pack)) {
		pack_bytes(&pack, &(struct bytes){0});
		if (len && (size_t)(pack.at - proposals->data) > most)
			break;
		len = (size_t)(pack.at - proposals->data);
	}
	return len;
}

bool flight_load(struct cluster *cluster, struct bytes *load)
{
	struct text *proposals = &cluster->flight.proposals;

	if (proposals->len == 0 && own_may_grant(cluster)) {
		const size_t room = tickets_size(cluster);

		proposals->failed = false;
		if (!text_reserve(proposals, room + 1))
			return false;
		tickets_take(cluster, room, proposals);
	}
	if (!cluster->flight.refused_ns)
		cluster->flight.taken = proposals_fit(proposals, cluster->flight.most);
	*load = (struct bytes){
		proposals->data, cluster->flight.refused_ns ? 0 : cluster->flight.taken};
	return true;
}

void flight_refuse(struct cluster *cluster)
{
	if (!cluster->flight.taken || cluster->flight.refused_ns)
		return;
	cluster->flight.refused_ns = cluster->flight.sent_ns;
	commit_drop(cluster);
}

/* Fails the first proposal. One without a request ends a claim, so the session has to end in its place. */
static void proposal_fail(struct cluster *cluster)
{
	const struct text *proposals = &cluster->flight.proposals;
	struct pack pack = pack_reader((struct bytes){proposals->data, proposals->len});
	struct proposal proposal = {0};
	struct proposal_room room;
	struct bytes bytes = {0};
	struct ticket *ticket;

	pack_bytes(&pack, &bytes);
	proposal_read(bytes, 0, cluster->config.settings.rules, &proposal, &room);
	if (!proposal.ticket || proposal.event.kind == EVENT_UNLOCK)
		own_lose(cluster, cluster->trouble);
	else if ((ticket = ticket_find(cluster, proposal.ticket)))
		ticket_abort(cluster, ticket, ERR_TOO_BIG);
}

void flight_settle(struct cluster *cluster, const struct session *own)
{
	struct text *proposals = &cluster->flight.proposals;
	const uint64_t refused_ns = cluster->flight.refused_ns;

	if (!cluster->flight.taken || own->serial <= cluster->flight.serial)
		return;
	if (refused_ns && own->report.sent_ns != refused_ns) {
		if (proposals_fit(proposals, 0) == cluster->flight.taken) {
			proposal_fail(cluster);
		} else {
			cluster->flight.most = cluster->flight.taken / 2;
			cluster->flight.taken = 0;
		}
	}
	proposals->len -= cluster->flight.taken;
	memmove(proposals->data, proposals->data + cluster->flight.taken, proposals->len);
	cluster->flight.taken = cluster->flight.refused_ns = 0;
	cluster->flight.silent &= proposals->len > 0;
}

void flight_forget(struct cluster *cluster)
{
	cluster->flight.proposals.len = 0;
	cluster->flight.taken = cluster->flight.refused_ns = 0;
	cluster->flight.silent = false;
}

/* Keeps the proposals that this host is sending, until etcd has committed them in a batch. See state.h.
 *
 * If one etcd server refuses a batch as too large, another may still accept a copy of it. So the host sends an empty
 * batch with the same serial number, since only one of the two can be committed. If the empty one is, the host resends
 * the proposals in smaller batches. A proposal that is too large by itself fails. */
#include "fs/cluster/session/state.h"

/* Returns the length in bytes of as many leading proposals as fit into `most` bytes. The first proposal is always
 * included, even if it is larger. */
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
	struct flight *flight = &cluster->committer->flight;
	struct text *proposals = &flight->proposals;

	if (proposals->len == 0 && own_may_grant(cluster)) {
		const size_t room = tickets_size(cluster);

		proposals->failed = false;
		if (!text_reserve(proposals, room + 1))
			return false;
		flight->silent |= tickets_take(cluster, room, proposals);
	}
	if (!flight->refused_ns)
		flight->taken = proposals_fit(proposals, flight->most);
	*load = (struct bytes){proposals->data, flight->refused_ns ? 0 : flight->taken};
	return true;
}

void flight_refuse(struct cluster *cluster)
{
	struct flight *flight = &cluster->committer->flight;

	if (!flight->taken || flight->refused_ns)
		return;
	flight->refused_ns = flight->sent_ns;
	commit_drop(cluster);
}

/* Fails the first proposal, which is too large for etcd. If it is an unlock or has no ticket, gives up the session
 * instead, since a claim that the proposal was to end would otherwise stay forever. */
static void proposal_fail(struct cluster *cluster)
{
	const struct text *proposals = &cluster->committer->flight.proposals;
	struct pack pack = pack_reader((struct bytes){proposals->data, proposals->len});
	struct proposal proposal = {0};
	struct proposal_room room;
	struct bytes bytes = {0};

	pack_bytes(&pack, &bytes);
	proposal_read(bytes, 0, cluster->config.settings.rules, &proposal, &room);
	if (!proposal.ticket || proposal.event.kind == EVENT_UNLOCK)
		own_lose(cluster, cluster->trouble);
	else
		tickets_fail(cluster, proposal.ticket, ERR_TOO_BIG);
}

/* After a refusal, the time in the session's last report shows whether etcd has committed the large batch or the empty
 * one. If it was the empty one, the proposals are resent in batches of half the size. If the large batch had only one
 * proposal, that proposal fails instead (rule "too-large" in ../README.md). */
void flight_settle(struct cluster *cluster, const struct session *own)
{
	struct flight *flight = &cluster->committer->flight;
	struct text *proposals = &flight->proposals;
	const uint64_t refused_ns = flight->refused_ns;

	if (!flight->taken || own->serial <= flight->serial)
		return;
	if (refused_ns && own->report.sent_ns != refused_ns) {
		if (proposals_fit(proposals, 0) == flight->taken) {
			proposal_fail(cluster);
		} else {
			flight->most = flight->taken / 2;
			flight->taken = 0;
		}
	}
	proposals->len -= flight->taken;
	memmove(proposals->data, proposals->data + flight->taken, proposals->len);
	flight->taken = flight->refused_ns = 0;
	flight->silent &= proposals->len > 0;
	flight_readers_answer(cluster, !flight->silent);
}

void flight_forget(struct cluster *cluster)
{
	struct flight *flight = &cluster->committer->flight;

	flight->proposals.len = 0;
	flight->taken = flight->refused_ns = 0;
	flight->silent = false;
	flight_readers_answer(cluster, true);
}

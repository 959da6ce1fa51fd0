/* Decides which etcd cluster is the right one, by the cluster id in each reply. See member.h.
 *
 * An etcd server that has lost its data may come back as a new, empty cluster, which would grant every lock again. So
 * the configured servers vote with their cluster ids. If only one is configured, each IP address of its name has a
 * vote. A vote still counts after its connection has closed. */
#include <inttypes.h>
#include <netdb.h>

#include "member.h"

_Static_assert(ADDRESS_TARGETS <= CLIENT_MEMBERS, "each address has a vote");

static bool addresses_vote(const struct client *client)
{
	return client->count == 1;
}

static const struct targets *targets_of(const struct etcd_member *member)
{
	return &member->grpc.transport.address.targets;
}

static unsigned voters_count(const struct client *client)
{
	return addresses_vote(client) ? targets_of(&client->members[0])->count : client->count;
}

static struct vote *vote_of(const struct etcd_member *member)
{
	struct client *client = member->client;

	return &client->identity.votes[addresses_vote(client) ? member->target : member->index];
}

/* Returns true if the server with the index `at` was already given by an earlier etcd= option, perhaps under another
 * name. */
static bool is_repeated(const struct client *client, unsigned at)
{
	const struct vote *votes = client->identity.votes;

	for (unsigned i = 0; i < at && votes[at].id && !addresses_vote(client); i++)
		if (votes[i].id == votes[at].id && votes[i].member == votes[at].member)
			return true;
	return false;
}

static unsigned distinct_count(const struct client *client)
{
	unsigned count = 0;

	for (unsigned i = 0; i < voters_count(client); i++)
		count += !is_repeated(client, i);
	return count;
}

static unsigned votes_count(const struct client *client, uint64_t id)
{
	unsigned count = 0;

	for (unsigned i = 0; i < voters_count(client); i++)
		count += client->identity.votes[i].id == id && !is_repeated(client, i);
	return count;
}

/* Returns an id with the most votes, or 0. */
static uint64_t favourite_find(const struct client *client)
{
	uint64_t best = 0;

	for (unsigned i = 0; i < voters_count(client); i++) {
		const uint64_t id = client->identity.votes[i].id;

		if (id && (!best || votes_count(client, id) > votes_count(client, best)))
			best = id;
	}
	return best;
}

static bool all_are_tried(const struct client *client)
{
	for (unsigned i = 0; i < voters_count(client); i++)
		if (!client->identity.votes[i].tried)
			return false;
	return true;
}

/* Counts the votes, and chooses the etcd cluster that has a majority. If the IP addresses of one name vote, only those
 * that have answered count, since nothing may ever listen at the others.
 *
 * A host that has never seen a majority also accepts an etcd cluster if no other has a vote. A new host needs half of
 * the votes for that, since a wrong etcd may have a copy of Lokt's keys. */
static void identity_decide(struct client *client)
{
	struct identity *identity = &client->identity;
	const uint64_t best = favourite_find(client);
	const unsigned voters = distinct_count(client), heard = voters - votes_count(client, 0);
	const unsigned half = (addresses_vote(client) ? heard : voters) / 2;
	const unsigned votes = best ? votes_count(client, best) : 0;
	const bool unopposed =
		votes == heard && !identity->elected && (identity->joined || 2 * votes >= voters);

	identity->decided = votes > voters / 2 || all_are_tried(client);
	if (identity->decided && best && (votes > half || unopposed)) {
		identity->chosen = best;
		identity->elected = votes > half;
	}
	identity->doubtful = voters > 1 && (votes <= half || best != identity->chosen);
	client_wake(client, client->now_ns);
}

void client_recall(struct client *client, uint64_t id)
{
	client->identity.joined = true;
	client->identity.chosen = id;
	client->identity.elected = client->identity.doubtful = id != 0;
}

uint64_t client_elected(const struct client *client)
{
	return client->identity.elected ? client->identity.chosen : 0;
}

void identity_note(struct etcd_member *member, struct pb message)
{
	const uint64_t id = schema_cluster(message);

	if (!id || id == member->peer.cluster)
		return;
	member->peer.cluster = id;
	member->peer.asked = true;
	*vote_of(member) = (struct vote){id, schema_member(message), true};
	identity_decide(member->client);
}

void identity_miss(struct etcd_member *member)
{
	member->peer.asked = true;
	vote_of(member)->tried = true;
	identity_decide(member->client);
}

void identity_restart(struct etcd_member *member, bool moved)
{
	struct client *client = member->client;

	if (!addresses_vote(client))
		return;
	for (struct vote *vote = client->identity.votes;
		vote < client->identity.votes + CLIENT_MEMBERS; vote++)
		if (moved || !vote->id)
			*vote = (struct vote){0};
	identity_decide(client);
}

void identity_run(struct client *client)
{
	struct identity *identity = &client->identity;

	if (identity->decided || addresses_vote(client) || !client_is_due(client, identity->due_ns))
		return;
	for (unsigned i = 0; i < client->count; i++)
		identity->votes[i].tried = true;
	identity_decide(client);
}

bool identity_admits(const struct etcd_member *member)
{
	const struct identity *identity = &member->client->identity;

	if (member->peer.cluster)
		return member->peer.cluster == identity->chosen;
	return member->peer.asked && identity->decided;
}

bool identity_rejects(const struct etcd_member *member)
{
	return member->peer.cluster && member->client->identity.decided && !identity_admits(member);
}

bool identity_needs_next_address(const struct etcd_member *member)
{
	return addresses_vote(member->client) && !member->client->identity.decided &&
		member->peer.asked && !identity_admits(member);
}

/* Returns true if a server of the chosen etcd cluster may still answer. That is always so if only one name is
 * configured: it has a single connection, so the state of its other IP addresses is unknown. */
static bool chosen_may_answer(const struct client *client)
{
	for (unsigned i = 0; i < client->count; i++)
		if (!client->members[i].down.result && !identity_rejects(&client->members[i]))
			return true;
	return addresses_vote(client);
}

struct failure identity_failure(const struct etcd_member *member)
{
	const struct client *client = member->client;
	const uint64_t chosen = client->identity.chosen;
	const bool tied = votes_count(client, 0) == 0; /* no vote is left to wait for */
	struct failure failure;

	if (chosen && !chosen_may_answer(client))
		failure_set(&failure, ETCD_UNAVAILABLE,
			"it belongs to another etcd cluster (id %" PRIx64 ", not %" PRIx64
			"), and no member of that one answers; "
			"bring those back, or if they are lost, keep this member and see Lokt's examples/etcd.md",
			member->peer.cluster, chosen);
	else if (chosen)
		failure_set(&failure, ETCD_UNAVAILABLE,
			"it belongs to another etcd cluster (id %" PRIx64 ", not %" PRIx64
			"); correct etcd=, or stop that member and add it to its cluster again",
			member->peer.cluster, chosen);
	else if (votes_count(client, member->peer.cluster) + votes_count(client, 0) ==
		distinct_count(client))
		failure_set(&failure, ETCD_UNAVAILABLE,
			"too few of the given members answer to tell that it belongs to the same etcd; "
			"check each etcd= and the network");
	else
		failure_set(&failure, tied ? ETCD_REFUSED : ETCD_UNAVAILABLE,
			"the members belong to different etcd clusters (this one to %" PRIx64
			"), and none has a majority; give all members of one cluster as etcd=, and no other",
			member->peer.cluster);
	return failure;
}

void identity_write(const struct etcd_member *member, struct text *text)
{
	const struct client *client = member->client;
	const struct targets *targets = targets_of(member);
	char host[NI_MAXHOST];

	if (!addresses_vote(client) || targets->count < 2)
		return;
	text_key(text, "stranger_addresses");
	text_put(text, "[");
	for (unsigned i = 0; i < targets->count; i++) {
		const uint64_t id = client->identity.votes[i].id;

		if (id && id != client->identity.chosen && client->identity.decided &&
			getnameinfo(&targets->list[i].any, sizeof(targets->list[i]), host,
				sizeof(host), NULL, 0, NI_NUMERICHOST) == 0) {
			text_element(text);
			text_string(text, host);
		}
	}
	text_put(text, "]");
}

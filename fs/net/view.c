/* Asks each etcd server for its status, and formats the answers for status.json. See member.h. */
#include <inttypes.h>

#include "fs/system/clock.h"
#include "member.h"

#define REFRESH_NS (3000 * MS)
#define TROUBLE_NS (250 * MS) /* how soon to ask again after a failure, or without a leader */
#define TOKEN_NS (3000 * MS)  /* timeout of a connection's first status call, if it has a token */

/* Queues a request for the member's status (ETCD_STATUS), or for a key (ETCD_GET) if this etcd user may not see the
 * status. Reading a key still shows the cluster id, and that there is a leader. */
static void view_ask(struct etcd_member *member, enum etcd_kind kind)
{
	struct pending_call *call =
		call_add(member, &(struct etcd_call){.kind = kind, .key = "lokt/"});

	if (!call)
		return;
	call->purpose = FOR_VIEW;
	if (member->login.token && !member->peer.asked && kind == ETCD_STATUS)
		call->deadline_ns = member->client->now_ns + TOKEN_NS;
	member->view.due_ns = NEVER;
}

void view_run(struct etcd_member *member)
{
	if (client_is_due(member->client, member->view.due_ns))
		view_ask(member, ETCD_STATUS);
}

/* Holds back a transaction while etcd is known to be full, because etcd 3.4 logs even one that it rejects under its
 * NOSPACE alarm. A member that restarts just after the alarm is disarmed would apply that transaction, and differ from
 * the others from then on. */
bool view_delays(struct etcd_member *member, const struct pending_call *call)
{
	if (call->kind != ETCD_TXN || !member->view.full)
		return false;
	if (member->view.due_ns != NEVER) {
		member->view.due_ns = member->client->now_ns;
		client_wake(member->client, member->view.due_ns);
	}
	return true;
}

bool view_refuses(const struct etcd_member *member, const struct pending_call *call)
{
	return call->state == CALL_WAITING && call->kind == ETCD_TXN && member->view.full &&
		member->view.seen_ns > call->started_ns;
}

/* Records whether etcd is full. If it was full until now, wakes the client, so that the transactions that view_delays()
 * has held back can start or fail. */
static void fullness_note(struct etcd_member *member, bool full)
{
	if (member->view.full)
		client_wake(member->client, member->client->now_ns);
	member->view.full = full;
}

void view_receive(struct etcd_member *member, const struct pending_call *call, struct pb message)
{
	const uint64_t now_ns = member->client->now_ns;
	const bool told = call->kind == ETCD_STATUS;

	member->view.status = told ? schema_status(message) : (struct etcd_status){0};
	member->peer.leaderless = told && !member->view.status.leader;
	member->peer.learner = member->view.status.learner;
	member->peer.secretive = !told;
	if (told)
		login_verify(member, call, member->view.status.raft_index);
	fullness_note(member, member->view.status.no_space);
	member->view.failure.result = ETCD_OK;
	member->view.seen_ns = told ? now_ns : 0;
	member->view.rtt_ns = now_ns - call->started_ns;
	member->view.due_ns = now_ns + (member->peer.leaderless ? TROUBLE_NS : REFRESH_NS);
	if (!member->peer.asked)
		identity_miss(member);
}

/* If a call finds one member unavailable, all members are asked for their status soon, because the leader may have
 * changed. If the call came from view_ask(), only that member is asked again. */
void view_fail(
	struct etcd_member *member, const struct pending_call *call, const struct failure *failure)
{
	struct client *client = member->client;
	const uint64_t soon_ns = client->now_ns + TROUBLE_NS;

	/* Learn of a missing leader from the error itself. Without a leader no login succeeds, so a new status may
	 * never come. */
	if (strstr(call->rpc.error, "no leader")) {
		member->view.status.leader = 0;
		member->peer.leaderless = true;
	}
	member->peer.learner |= strstr(call->rpc.error, "for learner") != NULL;
	if (call->purpose == FOR_VIEW && call->kind == ETCD_STATUS && member->grpc.ready &&
		strstr(call->rpc.error, "permission denied")) {
		view_ask(member, ETCD_GET);
		client_wake(client, client->now_ns);
		return;
	}
	if (call->purpose == FOR_VIEW) {
		if (member->grpc.ready && !member->peer.asked)
			identity_miss(member);
		fullness_note(member, false);
		member->view.failure = *failure;
		member->view.due_ns =
			failure->result == ETCD_REFUSED ? client->now_ns + REFRESH_NS : soon_ns;
		return;
	}
	for (unsigned i = 0; i < client->count && failure->result == ETCD_FULL; i++)
		client->members[i].view.full = true;
	if (failure->result != ETCD_UNAVAILABLE && failure->result != ETCD_COMPACTED)
		return;
	for (struct etcd_member *each = client->members; each < client->members + client->count;
		each++)
		if (each->view.due_ns != NEVER && each->view.due_ns > soon_ns)
			each->view.due_ns = soon_ns;
}

static void flag_write(struct text *text, const char *key, bool value)
{
	text_key(text, key);
	text_put(text, value ? "true" : "false");
}

static void alarm_write(struct text *text, const char *name, bool raised)
{
	if (!raised)
		return;
	text_element(text);
	text_string(text, name);
}

/* Returns true if the alarms in the member's last status can be reported. Those of an unreachable member may be out of
 * date. */
static bool alarms_are_current(const struct etcd_member *member)
{
	return member_is_reachable(member);
}

/* Returns true if the expiry dates of the certificates can be reported. They may be out of date if the member is
 * unavailable. If a certificate is rejected (ETCD_REFUSED), they stay current, because each new handshake updates
 * them. */
static bool dates_are_current(const struct etcd_member *member)
{
	return member->down.result != ETCD_UNAVAILABLE;
}

static void date_write(struct text *text, const char *key, int64_t ms)
{
	if (ms)
		text_key_time(text, key, ms);
}

static void dates_write(const struct tls *tls, struct text *text)
{
	date_write(text, "cert_expires_at", tls->member.leaf_ms);
	date_write(text, "ca_expires_at", tls->member.ca_ms);
	date_write(text, "client_cert_expires_at", tls->own.leaf_ms);
	date_write(text, "client_ca_expires_at", tls->own.ca_ms);
}

static void status_write(const struct etcd_member *member, struct text *text)
{
	const struct etcd_status *status = &member->view.status;
	const bool has_leader = member->grpc.ready && status->leader;
	const uint64_t rtt_us = member->view.rtt_ns / 1000;

	text_printf(text, ",\"id\":\"%" PRIx64 "\",\"cluster_id\":\"%" PRIx64 "\"", status->id,
		status->cluster_id);
	text_key_string(text, "version", status->version);
	flag_write(text, "leader", has_leader && status->leader == status->id);
	flag_write(text, "has_leader", has_leader);
	text_key_u64(text, "term", status->term);
	text_key_u64(text, "raft_index", status->raft_index);
	text_key_u64(text, "db_bytes", status->db_bytes);
	text_key_u64(text, "used_bytes", status->used_bytes);
	text_put(text, ",\"alarms\":[");
	alarm_write(text, "NOSPACE", status->no_space && alarms_are_current(member));
	alarm_write(text, "CORRUPT", status->corrupt && alarms_are_current(member));
	text_printf(text, "],\"rtt_ms\":%" PRIu64 ".%03" PRIu64, rtt_us / 1000, rtt_us % 1000);
	text_key_u64(text, "age_ms", (clock_mono() - member->view.seen_ns) / MS);
}

static struct failure trouble_find(const struct etcd_member *member)
{
	if (member->down.result)
		return member->down;
	if (identity_rejects(member))
		return identity_failure(member);
	return member->login.failure.result ? member->login.failure : member->view.failure;
}

static void peer_write(const struct etcd_member *member, struct text *text)
{
	flag_write(text, "reachable", member_is_reachable(member));
	flag_write(text, "stranger", identity_rejects(member));
	flag_write(text, "learner",
		member->peer.learner || (!member->peer.asked && member->view.status.learner));
	identity_write(member, text);
	if (member->peer.secretive) {
		flag_write(text, "status_denied", true);
		flag_write(text, "has_leader", !member->peer.leaderless);
	}
}

static void member_write(const struct etcd_member *member, struct text *text)
{
	const struct tls *tls = &member->grpc.transport.tls;
	const struct failure failure = trouble_find(member);
	const struct failure *refusal =
		failure.result == ETCD_REFUSED ? &failure : &member->renewal.refusal;

	text_element(text);
	text_put(text, "{");
	text_key_string(text, "address", member->client->options.etcd[member->index]);
	peer_write(member, text);
	if (failure.result)
		text_key_string(text, "error", member_blame(member, &failure).why);
	if (refusal->result)
		text_key_string(text, "reconnect_error", member_blame(member, refusal).why);
	if (member->view.seen_ns)
		status_write(member, text);
	if (dates_are_current(member))
		dates_write(tls, text);
	text_put(text, "}");
}

static bool is_healthy(const struct etcd_member *member)
{
	const bool answered = member->view.status.leader || member->peer.secretive;

	return member->grpc.ready && answered && !member->peer.leaderless &&
		!trouble_find(member).result;
}

struct client_health client_health(const struct client *client)
{
	struct client_health health = {.members = client->count};

	for (unsigned i = 0; i < client->count; i++) {
		const struct etcd_member *member = &client->members[i];
		const int64_t expires_ms = tls_expiry(&member->grpc.transport.tls);

		health.healthy += is_healthy(member);
		health.unreachable += member->down.result && !member->silences;
		if (alarms_are_current(member) && !identity_rejects(member))
			health.alarmed +=
				member->view.status.no_space || member->view.status.corrupt;
		if (expires_ms && dates_are_current(member) &&
			(!health.expires_ms || expires_ms < health.expires_ms))
			health.expires_ms = expires_ms;
	}
	return health;
}

void client_view(const struct client *client, struct text *text)
{
	if (client->compaction_denied)
		flag_write(text, "compaction_denied", true);
	text_key(text, "members");
	text_put(text, "[");
	for (unsigned i = 0; i < client->count; i++)
		member_write(&client->members[i], text);
	text_put(text, "]");
}

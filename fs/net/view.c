/* Asks each member for its status, and writes it for status.json. See member.h. */
#include <inttypes.h>

#include "fs/system/clock.h"
#include "member.h"

#define REFRESH_NS (3000 * MS)
#define TROUBLE_NS (250 * MS) /* after a failure, and while there is no leader */

void view_run(struct member *member)
{
	struct call *call;

	if (!client_is_due(member->client, member->view.due_ns))
		return;
	call = call_add(member, &(struct etcd_call){.kind = ETCD_STATUS});
	if (!call)
		return;
	call->purpose = FOR_VIEW;
	member->view.due_ns = NEVER;
}

void view_receive(struct member *member, const struct call *call, struct pb message)
{
	const uint64_t now_ns = member->client->now_ns;

	member->view.status = schema_status(message);
	member->view.failure.result = ETCD_OK;
	member->view.seen_ns = now_ns;
	member->view.rtt_ns = now_ns - call->started_ns;
	member->view.due_ns = now_ns + (member->view.status.leader ? REFRESH_NS : TROUBLE_NS);
}

/* The failure of one member may change the leader of all. */
void view_fail(struct member *member, const struct call *call, const struct failure *failure)
{
	struct client *client = member->client;
	const uint64_t soon_ns = client->now_ns + TROUBLE_NS;

	/* Without a leader there is no new token, and so perhaps no new status. */
	if (strstr(call->rpc.error, "no leader"))
		member->view.status.leader = 0;
	if (call->purpose == FOR_VIEW) {
		member->view.failure = *failure;
		member->view.due_ns =
			failure->result == ETCD_REFUSED ? client->now_ns + REFRESH_NS : soon_ns;
		return;
	}
	if (failure->result == ETCD_REFUSED)
		return;
	for (struct member *each = client->members; each < client->members + client->count; each++)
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

static void status_write(const struct member *member, struct text *text)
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
	alarm_write(text, "NOSPACE", status->no_space);
	alarm_write(text, "CORRUPT", status->corrupt);
	text_printf(text, "],\"rtt_ms\":%" PRIu64 ".%03" PRIu64, rtt_us / 1000, rtt_us % 1000);
	text_key_u64(text, "age_ms", (clock_mono() - member->view.seen_ns) / MS);
}

static void member_write(const struct member *member, struct text *text)
{
	const struct tls *tls = &member->grpc.transport.tls;
	const struct failure *failure = &member->down;

	if (!failure->result)
		failure = member->login.failure.result ? &member->login.failure
						       : &member->view.failure;
	text_element(text);
	text_put(text, "{");
	text_key_string(text, "address", member->client->options.etcd[member->index]);
	flag_write(text, "reachable", member->grpc.ready);
	if (failure->result)
		text_key_string(text, "error", member_blame(member, failure).why);
	if (member->view.seen_ns)
		status_write(member, text);
	if (tls->expires_ms)
		text_key_time(text, "cert_expires_at", tls->expires_ms);
	if (tls->own_expires_ms)
		text_key_time(text, "client_cert_expires_at", tls->own_expires_ms);
	text_put(text, "}");
}

void client_view(const struct client *client, struct text *text)
{
	text_key(text, "members");
	text_put(text, "[");
	for (unsigned i = 0; i < client->count; i++)
		member_write(&client->members[i], text);
	text_put(text, "]");
}

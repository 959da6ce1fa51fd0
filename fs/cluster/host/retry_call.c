/* Sends calls to etcd, and retries them at one etcd server after another. See host.h, and the rule "next-member" in
 * ../README.md. */
#include "fs/cluster/host/host.h"

#define BYTE_NS 400 /* each byte to transfer adds this to a call's timeout */
#define WEIGHT 5    /* a retry after a long wait counts as up to this many attempts */
#define STUCK_CALLS 10

void retry_call_begin(struct cluster *cluster, struct retry_call *retry_call, uint64_t delay_ns)
{
	*retry_call = (struct retry_call){
		.id = call_id(cluster), .due_ns = cluster->now.boot_ns + delay_ns};
}

bool retry_call_is_due(struct cluster *cluster, const struct retry_call *retry_call)
{
	return retry_call->id && is_due(cluster, retry_call->due_ns);
}

/* Counts an attempt towards the detection of an outage. A retry counts once per REPEAT_NS of the timeout before it, up
 * to WEIGHT times. This uses the planned timeout and not the elapsed time, so a pause of this host adds nothing. */
static void stuck_count(struct cluster *cluster, const struct retry_call *retry_call)
{
	const uint64_t weight = retry_call->hurried ? 0 : retry_call->wait_ns / REPEAT_NS;

	if (cluster->stuck.calls == 0)
		cluster->stuck.since_ns = cluster->now.boot_ns;
	cluster->stuck.calls += weight < 1 ? 1 : weight < WEIGHT ? (unsigned)weight : WEIGHT;
}

/* Elapsed time alone is not enough: a host that was paused has made few attempts, and cannot know yet whether etcd is
 * down (rule "stuck" in ../README.md). */
bool stuck_lasts(const struct cluster *cluster)
{
	return cluster->stuck.calls >= STUCK_CALLS &&
		cluster->now.boot_ns >=
		deadline_after(cluster->stuck.since_ns, CLUSTER_PATIENCE_MS);
}

void stuck_clear(struct cluster *cluster)
{
	cluster->stuck.calls = 0;
}

void retry_call_send(
	struct cluster *cluster, struct retry_call *retry_call, struct etcd_call *call, size_t size)
{
	retry_call->local = call->kind == ETCD_STATUS;
	retry_call->hurried = retry_call->due_ns < retry_call->moved_ns + retry_call->wait_ns;
	if (retry_call->vital || !cluster->loaded)
		stuck_count(cluster, retry_call);
	cluster->repeats += retry_call->tries > 0;
	call->id = retry_call->id;
	call->member = retry_call->member =
		(cluster->member + retry_call->tries++) % cluster->config.members;

	retry_call->waited_ns += retry_call->hurried ? 0 : retry_call->wait_ns;
	retry_call->wait_ns = pace_wait(cluster, retry_call->waited_ns) + (uint64_t)size * BYTE_NS;
	retry_call->moved_ns = cluster->now.boot_ns;
	retry_call->due_ns = retry_call->moved_ns + retry_call->wait_ns;
	is_due(cluster, retry_call->due_ns);
	cluster->ops.call(cluster->ops.context, call);
}

void retry_call_defer(struct cluster *cluster, struct retry_call *retry_call)
{
	const uint64_t due_ns = cluster->now.boot_ns + retry_call->wait_ns;

	if (retry_call->due_ns < due_ns &&
		due_ns < retry_call->moved_ns + cluster->own.ttl_ms * MS / 3)
		retry_call->due_ns = due_ns;
}

/* Handles an error reply, and may bring the retry forward. Until each member has been tried, the retry is due at once.
 * After that, an unavailable member shortens the wait to REPEAT_NS, unless the last attempt was itself early. */
static void retry_call_fail(
	struct cluster *cluster, struct retry_call *retry_call, const struct etcd_reply *reply)
{
	if (retry_call->tries < cluster->config.members)
		retry_call->due_ns = cluster->now.boot_ns;
	else if (reply->result == ETCD_UNAVAILABLE && reply->member == retry_call->member &&
		!retry_call->hurried && cluster->config.members > 1)
		retry_call->due_ns = retry_call->moved_ns + REPEAT_NS;
	if (reply->result != ETCD_UNAVAILABLE || !cluster->trouble[0])
		trouble_set(cluster, reply->why ? reply->why : "");
}

bool retry_call_ends(
	struct cluster *cluster, struct retry_call *retry_call, const struct etcd_reply *reply)
{
	if (retry_call->id != reply->id)
		return false;
	if (reply->result == ETCD_OK || reply->result == ETCD_COMPACTED) {
		if (!retry_call->local)
			cluster->member = reply->member;
		retry_call->id = 0;
		return true;
	}
	if (reply->result == ETCD_MOVING) {
		retry_call->moved_ns = cluster->now.boot_ns;
		retry_call->due_ns = retry_call->moved_ns + retry_call->wait_ns;
	} else {
		retry_call_fail(cluster, retry_call, reply);
	}
	return false;
}

void call_unretried(struct cluster *cluster, struct etcd_call *call)
{
	struct retry_call once;

	retry_call_begin(cluster, &once, 0);
	retry_call_send(cluster, &once, call, 0);
}

uint64_t call_id(struct cluster *cluster)
{
	return ++cluster->calls;
}

void member_skip(struct cluster *cluster)
{
	cluster->member++;
}

struct etcd_call txn_guarded(const struct cluster *cluster)
{
	return (struct etcd_call){.kind = ETCD_TXN,
		.compares = {{.key = cluster->id_key,
				     .test = ETCD_VALUE_IS,
				     .value = cluster->cluster_meta},
			{.key = cluster->log_key,
				.test = ETCD_VERSION_ABOVE,
				.version = (int64_t)cluster->machine->count - 1}}};
}

/* Sends calls to etcd, and repeats them at one member after another. See host.h. Rule "next-member". */
#include "fs/cluster/host/host.h"

#define BYTE_NS 400 /* a call waits so much longer for each byte */
#define WEIGHT 5    /* a repeat after a long wait counts for up to so many calls */
#define STUCK_CALLS 10

void errand_begin(struct cluster *cluster, struct errand *errand, uint64_t delay_ns)
{
	*errand =
		(struct errand){.id = call_id(cluster), .due_ns = cluster->now.boot_ns + delay_ns};
}

bool errand_is_due(struct cluster *cluster, const struct errand *errand)
{
	return errand->id && is_due(cluster, errand->due_ns);
}

/* A pause does not lengthen the planned wait, so it adds no weight. */
static void stuck_count(struct cluster *cluster, const struct errand *errand)
{
	const uint64_t weight = errand->hurried ? 0 : errand->wait_ns / REPEAT_NS;

	if (cluster->stuck.calls == 0)
		cluster->stuck.since_ns = cluster->now.boot_ns;
	cluster->stuck.calls += weight < 1 ? 1 : weight < WEIGHT ? (unsigned)weight : WEIGHT;
}

/* A host that was paused has made few calls, and does not know yet. Rule "stuck". */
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

void errand_send(
	struct cluster *cluster, struct errand *errand, struct etcd_call *call, size_t size)
{
	errand->local = call->kind == ETCD_STATUS;
	errand->hurried = errand->due_ns < errand->moved_ns + errand->wait_ns;
	if (errand->vital || !cluster->loaded)
		stuck_count(cluster, errand);
	cluster->repeats += errand->tries > 0;
	call->id = errand->id;
	call->member = errand->member =
		(cluster->member + errand->tries++) % cluster->config.members;

	errand->waited_ns += errand->hurried ? 0 : errand->wait_ns;
	errand->wait_ns = pace_wait(cluster, errand->waited_ns) + (uint64_t)size * BYTE_NS;
	errand->moved_ns = cluster->now.boot_ns;
	errand->due_ns = errand->moved_ns + errand->wait_ns;
	is_due(cluster, errand->due_ns);
	cluster->ops.call(cluster->ops.context, call);
}

void errand_defer(struct cluster *cluster, struct errand *errand)
{
	const uint64_t due_ns = cluster->now.boot_ns + errand->wait_ns;

	if (errand->due_ns < due_ns &&
		due_ns < errand->moved_ns + cluster->config.card.ttl_ms * MS / 3)
		errand->due_ns = due_ns;
}

/* After an error the other members are tried at once. Later, a member that is down does not use up a long wait. */
static void errand_fail(
	struct cluster *cluster, struct errand *errand, const struct etcd_reply *reply)
{
	if (errand->tries < cluster->config.members)
		errand->due_ns = cluster->now.boot_ns;
	else if (reply->result == ETCD_UNAVAILABLE && reply->member == errand->member &&
		!errand->hurried && cluster->config.members > 1)
		errand->due_ns = errand->moved_ns + REPEAT_NS;
	if (reply->result != ETCD_UNAVAILABLE || !cluster->trouble[0])
		trouble_set(cluster, reply->why ? reply->why : "");
}

bool errand_ends(struct cluster *cluster, struct errand *errand, const struct etcd_reply *reply)
{
	if (errand->id != reply->id)
		return false;
	if (reply->result == ETCD_OK || reply->result == ETCD_COMPACTED) {
		if (!errand->local)
			cluster->member = reply->member;
		errand->id = 0;
		return true;
	}
	if (reply->result == ETCD_MOVING) {
		errand->moved_ns = cluster->now.boot_ns;
		errand->due_ns = errand->moved_ns + errand->wait_ns;
	} else {
		errand_fail(cluster, errand, reply);
	}
	return false;
}

void call_once(struct cluster *cluster, struct etcd_call *call)
{
	struct errand once;

	errand_begin(cluster, &once, 0);
	errand_send(cluster, &once, call, 0);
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
		.compares = {
			{.key = cluster->id_key, .test = ETCD_VALUE_IS, .value = cluster->charter},
			{.key = cluster->log_key,
				.test = ETCD_VERSION_ABOVE,
				.version = (int64_t)cluster->machine->count - 1}}};
}

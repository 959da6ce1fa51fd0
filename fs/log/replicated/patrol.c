/* Checks that etcd still has the log since the last checkpoint, and asks for a new checkpoint if it has not. See replica.h.
 *
 * etcd's manual tells operators to compact it when it is full. After that only the running hosts have the state. */
#include "replica.h"

#define ROUND_NS (5000 * MS)
#define SOON_NS (400 * MS)

void checkpoint_ask(struct cluster *cluster, struct errand *errand, int64_t version)
{
	struct etcd_call call = txn_guarded(cluster);
	struct text bytes = {0};

	batch_pack(&(struct pack){.out = &bytes}, &(struct batch){.kind = BATCH_ASK});
	call.compares[1] = (struct etcd_compare){cluster->pointer_key, ETCD_VERSION_IS, version};
	call.changes[0] = (struct etcd_change){cluster->log_key, bytes.data, bytes.len};
	if (!bytes.failed)
		errand_send(cluster, errand, &call, 0);
	text_finish(&bytes);
}

static void step_begin(struct cluster *cluster, int step, uint64_t delay_ns)
{
	cluster->patrol.step = step;
	errand_begin(cluster, &cluster->patrol.errand, delay_ns);
}

void patrol_hurry(struct cluster *cluster)
{
	if (cluster->patrol.errand.due_ns > cluster->now.boot_ns + SOON_NS)
		step_begin(cluster, PATROL_POINTER, SOON_NS);
}

void patrol_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	struct pointer pointer;

	if (cluster->patrol.step == PATROL_POINTER && pointer_read(&pointer, reply)) {
		cluster->patrol.revision = (int64_t)pointer.newer.revision;
		cluster->patrol.version = reply->version;
		step_begin(cluster, PATROL_HISTORY, 0);
	} else if (cluster->patrol.step == PATROL_HISTORY && reply->result == ETCD_COMPACTED) {
		step_begin(cluster, PATROL_ASK, 0);
	}
}

/* Only a host with a session stores a checkpoint. */
void patrol_run(struct cluster *cluster)
{
	struct etcd_call call = {.kind = ETCD_GET, .key = cluster->pointer_key};
	struct errand *errand = &cluster->patrol.errand;

	if (!errand->id)
		step_begin(cluster, PATROL_POINTER, ROUND_NS);
	if (!cluster->own.number || !errand_is_due(cluster, errand))
		return;
	if (cluster->patrol.step == PATROL_HISTORY)
		call.revision = cluster->patrol.revision;
	if (cluster->patrol.step == PATROL_ASK)
		checkpoint_ask(cluster, errand, cluster->patrol.version);
	else
		errand_send(cluster, errand, &call, 0);
}

/* Stores and checks etcd's cluster id, to detect a restore of etcd with a new --initial-cluster-token. See host.h, and
 * the rule "etcd-id" in ../README.md.
 *
 * The value of the key "etcd-id" has 32 hex digits:
 *
 *	16    etcd's cluster id, as the writer knew it
 *	16    the number of restores that the log had reported by then */
#include <inttypes.h>
#include <stdio.h>

#include "fs/cluster/host/host.h"

bool etcd_id_update(struct cluster *cluster, const struct etcd_reply *reply)
{
	const uint64_t before = cluster->etcd_id;

	if (reply->etcd_id)
		cluster->etcd_id = reply->etcd_id;
	return before && before != cluster->etcd_id;
}

void etcd_id_put(const struct cluster *cluster, struct etcd_call *call, char room[ETCD_ID_LEN + 1])
{
	struct etcd_change *change = call->changes;

	if (!cluster->etcd_id)
		return;
	while (change->key)
		change++;
	snprintf(room, ETCD_ID_LEN + 1, "%016" PRIx64 "%016" PRIx32, cluster->etcd_id,
		cluster->machine->epoch % EPOCH_RESTORES);
	*change = (struct etcd_change){
		.key = cluster->etcd_id_key, .value = room, .len = ETCD_ID_LEN};
}

bool etcd_id_differs(const struct etcd_reply *reply, uint64_t *restores)
{
	if (!reply->etcd_id || reply->len != ETCD_ID_LEN)
		return false;
	*restores = hash_bits(reply->value + 16);
	return hash_bits(reply->value) != reply->etcd_id;
}

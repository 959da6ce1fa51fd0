/* Searches etcd for keys of other programs, which are all keys outside lokt/. See state.h, and the rule "spare" in
 * ../README.md.
 *
 * A range that etcd's user may not read counts as empty. That user's etcd may well be Lokt's alone, and then nothing else
 * would compact it. */
#include "fs/cluster/upkeep/state.h"

/* etcd counts all keys of a range, whatever the limit. So a read gets the timeout of a call that transfers this many bytes. */
#define SEARCH_BYTES (1 << 20)

void sharing_search(struct cluster *cluster)
{
	struct sharing *sharing = &cluster->upkeep->sharing;

	if (sharing->retry_call.id)
		return;
	sharing->above = false;
	retry_call_begin(cluster, &sharing->retry_call, 0);
}

void sharing_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	struct sharing *sharing = &cluster->upkeep->sharing;

	if (reply->count == 0 && !sharing->above) {
		sharing->above = true;
		retry_call_begin(cluster, &sharing->retry_call, 0);
		return;
	}
	sharing->shared = reply->count > 0;
	compaction_plan(cluster);
}

void sharing_run(struct cluster *cluster)
{
	struct sharing *sharing = &cluster->upkeep->sharing;
	struct etcd_call call = {
		.kind = ETCD_KEYS, .key = "", .end = "", .limit = 1, .optional = true};

	if (!retry_call_is_due(cluster, &sharing->retry_call))
		return;
	if (sharing->above)
		call.key = "lokt0";
	else
		call.end = "lokt/";
	retry_call_send(cluster, &sharing->retry_call, &call, SEARCH_BYTES);
}

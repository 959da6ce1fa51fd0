/* Detects that etcd was restored from a backup. See checks.h.
 *
 * When a host loads the cluster's state, it checks that the last batch and the last audit line that it saw are still
 * there. If the load starts from a checkpoint after those, the host checks instead that no session or token has gone
 * backwards. A host that has seen nothing newer than the backup can only notice that etcd has a new cluster id. */
#include <syslog.h>

#include "fs/cluster/checks/state.h"

/* Returns true if `loaded` lacks batches of the session `before`, which this host saw live after `count` batches. If
 * `loaded` has no record of the session, the session is either lost or forgotten. It counts as lost unless the cluster
 * has forgotten a session that ended at batch `count` or later (rule "restored-sessions" in ../README.md). */
static bool session_went_back(
	const struct session *before, uint64_t count, const struct machine *loaded)
{
	const struct session *after = session_numbered(loaded, before->number);
	const struct tombstone *rest = after ? NULL : tombstone_find(loaded, before->id);

	if (after)
		return after->id.mount != before->id.mount || after->joined != before->joined ||
			after->serial < before->serial;
	if (rest && rest->id.ordinal == before->id.ordinal)
		return rest->joined != before->joined || rest->serial < before->serial;
	return loaded->forgotten < count;
}

static bool sessions_went_back(const struct machine *known, const struct machine *loaded)
{
	sessions_each(before, known)
		if (session_went_back(before, known->count, loaded))
			return true;
	return false;
}

/* Returns true if this host's saved deadline was set by a batch that is newer than the last batch of `own`, its session
 * in the loaded state. etcd has then lost that batch. A beat also moves the deadline, but only by multiples of
 * BEAT_STEP_NS. */
static bool is_before_deadline(const struct session *own, const struct membership *membership)
{
	const uint64_t loading_ns = (uint64_t)membership->load_steps * BEAT_STEP_NS;
	const uint64_t deadline_ns = membership->deadline_ns;

	return own_deadline(own) + loading_ns < deadline_ns &&
		(deadline_ns - own_deadline(own)) % BEAT_STEP_NS;
}

bool lines_are_lost(
	const struct cluster *cluster, const struct machine *loaded, struct evidence evidence)
{
	return evidence.other_line || loaded->chain.head.seq < cluster->audit.head.seq;
}

/* Nothing is lost if the loaded log begins with the batches that this host had applied. Otherwise any one sign proves a
 * restore, such as missing batches (rule "restore" in ../README.md) or a next token that was granted before
 * (rule "restored-tokens" in ../README.md). */
bool history_is_lost(
	const struct cluster *cluster, const struct machine *loaded, struct evidence evidence)
{
	const struct membership *membership = cluster->membership;
	const struct session *own =
		session_find(loaded, (struct session_id){membership->mount, membership->ordinal});
	const uint64_t token =
		cluster->loaded ? machine_next_token(cluster->machine) - 1 : cluster->config.token;

	if (evidence.same_batch)
		return false;
	return evidence.other_batch || loaded->count < membership->count ||
		(own && is_before_deadline(own, membership)) ||
		(lines_are_lost(cluster, loaded, evidence) && !membership->persisted.disowned) ||
		sessions_went_back(cluster->machine, loaded) || machine_next_token(loaded) <= token;
}

/* The key "etcd-id" can still have the old id after a restore was reported: the report does not update the key.
 * So the key also has the number of restores. If the log counts a different number, a host has already reported this
 * restore (rule "etcd-id" in ../README.md). */
bool move_is_unreported(
	const struct cluster *cluster, const struct machine *loaded, struct evidence evidence)
{
	return evidence.other_etcd && evidence.restores == loaded->epoch % EPOCH_RESTORES &&
		cluster->membership->persisted.epoch <= loaded->epoch;
}

void checks_loaded(struct cluster *cluster, bool restored)
{
	memset(cluster->checks->chains, 0, sizeof(cluster->checks->chains));
	join_loaded(cluster);
	if (!restored)
		return;
	cluster->checks->suspects.count = 0;
	cluster_say(cluster, LOG_ERR,
		"etcd was restored from a backup: "
		"all locks of %s are lost, and leases, freezes and files are as in that backup; "
		"new locks are granted after the longest session_ttl, by default a minute. "
		"If nobody has restored it, its members differ: see lokt-cluster(7)",
		cluster->config.name);
	own_lose(cluster, NULL);
	restore_remember(cluster);
}

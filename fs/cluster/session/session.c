/* This host's own session: its deadline, and the way from a join to serving. See replica.h. */
#include <sys/param.h>
#include <syslog.h>

#include "core/rules/hosts.h"
#include "fs/carry/barrier.h"
#include "fs/cluster/replica.h"

/* The deadline is earlier than the TTL by this part of it, for the drift of two clocks. */
#define MARGIN 10

struct session *own_session(const struct cluster *cluster)
{
	return session_find(cluster->machine,
		(struct session_id){cluster->membership->mount, cluster->membership->ordinal});
}

bool own_is_elder(const struct cluster *cluster)
{
	const struct session *own = own_session(cluster);

	return !rules_of(cluster->machine)->elders ||
		(own && session_is_elder(cluster->machine, own));
}

uint32_t cluster_session(const struct cluster *cluster)
{
	const struct membership *membership = cluster->membership;

	return cluster->ops.now(cluster->ops.context).boot_ns < membership->deadline_ns
		? membership->ordinal
		: 0;
}

int64_t own_wall(const struct cluster *cluster, struct now local, int64_t wall_ms)
{
	const struct session *own = own_session(cluster);
	const int64_t estimate_ms = own && own->serial > 1 && rules_of(cluster->machine)->outages
		? wall_estimate(cluster->machine, own, local)
		: 0;

	return estimate_ms > wall_ms + (int64_t)(AHEAD_NS / MS) ? estimate_ms : wall_ms;
}

uint64_t cluster_identity(const struct cluster *cluster, struct lineage *lineage)
{
	*lineage = cluster->config.lineage;
	return cluster->config.card.id;
}

static void clone_become(struct cluster *cluster)
{
	cluster->config.card.id = clone_id(&cluster->config.card);
	cluster_say(cluster, LOG_WARNING,
		"this host has a new id in %s: another machine has used the old one, so the state "
		"directory was copied or is an older backup; give each clone an empty state "
		"directory and a host name of its own",
		cluster->config.name);
}

/* Runs before a mount's first join, so that each session is covered by the lineage in its state directory. */
static void lineage_continue(struct cluster *cluster)
{
	struct lineage *lineage = &cluster->config.lineage;

	if (lineage->mount &&
		boot_is_copy(
			cluster->machine, &cluster->config.card, lineage->mount, lineage->count))
		clone_become(cluster);
	*lineage = (struct lineage){cluster->membership->mount, cluster->machine->count};
	cluster->ops.remember(cluster->ops.context);
}

bool own_may_grant(const struct cluster *cluster)
{
	return cluster->own.phase == PHASE_SERVING && !cluster->own.disputed &&
		cluster->load.step == LOAD_NONE && cluster_session(cluster) != 0;
}

void own_lose(struct cluster *cluster, const char *why)
{
	const bool had = cluster->membership->deadline_ns != 0;

	if (had)
		cluster->own.lost_ns = MIN(cluster->now.boot_ns, cluster->membership->deadline_ns);
	cluster->membership->deadline_ns = 0;
	in_this_order(); /* before any process is told */
	cluster->own.phase = PHASE_JOINING;
	cluster->own.number = 0;
	cluster->own.probes = true;
	cluster->own.losses += had && !cluster->leaving;
	commit_drop(cluster);
	checkpoint_drop(cluster);
	if (had && why)
		cluster_say(cluster, LOG_ERR,
			"all locks of this host are lost, and it joins %s again: %s",
			cluster->config.name, why);
	if (had)
		tickets_lose(cluster);
}

void own_end(struct cluster *cluster)
{
	own_lose(cluster, NULL);
	cluster->own.phase = PHASE_ENDED;
	tickets_refuse(cluster, cluster->leaving ? ERR_STOPPING : ERR_LOG, true);
	catch_ups_run(cluster);
}

/* The other hosts leave them that margin too. The join that reports a restore frees no lock. */
bool own_is_ending(struct cluster *cluster)
{
	const struct machine *machine = cluster->machine;
	uint64_t handle;

	if (cluster->membership->lasting.epoch > machine->epoch)
		return false;
	sessions_each(session, machine)
		if (session->id.mount == cluster->membership->mount &&
			host_claim_after(machine->engine, claim_id(session->number, 0), &handle))
			return !is_due(
				cluster, cluster->own.lost_ns + session->card.ttl_ms * MS / MARGIN);
	return false;
}

void own_expire(struct cluster *cluster)
{
	if (cluster->membership->deadline_ns && is_due(cluster, cluster->membership->deadline_ns))
		own_lose(cluster,
			cluster->trouble[0] ? cluster->trouble
					    : "nothing was committed within session_ttl; check "
					      "etcd's quorum and the network");
}

/* The others count the TTL from when they saw the batch, which is never before it was sent. */
uint64_t own_deadline(const struct session *session)
{
	const uint64_t ttl_ns = session->card.ttl_ms * MS;

	return session->report.sent_ns + ttl_ns - ttl_ns / MARGIN;
}

/* A host is never behind the log's time. It also goes back to it if the log has clamped the time of its batch. */
static void lead_update(struct cluster *cluster, const struct session *own)
{
	const struct machine *machine = cluster->machine;
	const int64_t lead_ns = (int64_t)(machine->now.mono_ns - cluster->now.boot_ns);

	if (cluster->own.phase == PHASE_JOINING || cluster->membership->lead_ns < lead_ns ||
		(own && own->last == machine->count && own->report.time_ns > machine->now.mono_ns))
		cluster->membership->lead_ns = lead_ns;
}

void own_update(struct cluster *cluster)
{
	struct membership *membership = cluster->membership;
	const struct session *session = own_session(cluster);
	const bool joining = cluster->own.phase == PHASE_JOINING;

	lead_update(cluster, session);
	if (boot_host_id(cluster->machine, &cluster->config.card) != cluster->config.card.id) {
		clone_become(cluster);
		cluster->ops.remember(cluster->ops.context);
	}
	if (!session && !joining)
		own_lose(cluster,
			cluster->leaving
				? NULL
				: "another host has ended its session; the audit log says why");
	if (!session ||
		(joining && !cluster->flight.bytes.len)) /* a lost session never comes back */
		return;
	if (joining) {
		greeting_begin(cluster);
		commit_urge(cluster, 0);
	}
	if (cluster->flight.bytes.len && session->serial > cluster->flight.serial) {
		commit_drop(cluster);
		if (!cluster->own.disputed)
			cluster->trouble[0] = '\0';
	}
	if (!cluster->own.fence) {
		cluster->own.fence = session->serial;
		cluster->own.inherited = session->last;
	}
	cluster->own.number = session->number;
	if (membership->deadline_ns < own_deadline(session)) /* else a beat has moved it */
		membership->deadline_ns = own_deadline(session);
}

static void serving_begin(struct cluster *cluster)
{
	const struct event settings = {
		.kind = EVENT_SETTINGS, .settings = &cluster->config.settings};

	options_announce(cluster);
	if (!cluster->machine->configured ||
		(cluster->config.imposes && !cluster->membership->configured))
		tickets_push(cluster, &settings);
	cluster->membership->configured = true;
	cluster->own.phase = PHASE_SERVING;
	cluster->own.newcomer = false;
}

void own_run(struct cluster *cluster)
{
	const struct session *session = own_session(cluster);

	if (cluster->leaving && cluster->own.phase == PHASE_JOINING)
		own_end(cluster);
	if (cluster->load.step != LOAD_NONE)
		return;
	if (cluster->own.phase == PHASE_JOINING &&
		cluster->config.lineage.mount != cluster->membership->mount)
		lineage_continue(cluster);
	if (!session)
		return;
	if (cluster->own.phase == PHASE_FENCING && session->serial > cluster->own.fence &&
		cluster->resumed) {
		tickets_reconcile(cluster);
		greeting_begin(cluster);
	}
	if (cluster->own.phase != PHASE_GREETING || !greeting_is_over(cluster, session))
		return;
	if (session->doubt_ns && !cluster->flight.bytes.len) /* its next batch ends the doubt */
		commit_urge(cluster, 0);
	if (!session->doubt_ns && cluster->machine->now.mono_ns >= cluster->machine->quiet_ns)
		serving_begin(cluster);
}

/* When this host sends a batch, and the transaction that commits it. See replica.h. */
#include <inttypes.h>
#include <stdio.h>

#include "core/rules/hosts.h"
#include "core/state/node.h"
#include "replica.h"

#define BEATS 3 /* heartbeats in one TTL */
#define STUCK_CALLS 10
#define RANK_NS (20 * MS)   /* each host leaves a deadline to the one before it for so long */
#define REPORT_NS (20 * MS) /* between two batches that only report on doomed files */

void commit_urge(struct cluster *cluster, uint64_t delay_ns)
{
	if (cluster->now.boot_ns + delay_ns < cluster->own.urged_ns)
		cluster->own.urged_ns = cluster->now.boot_ns + delay_ns;
}

void commit_drop(struct cluster *cluster)
{
	cluster->flight.bytes.len = 0;
	cluster->flight.errand.id = 0;
}

/* A host that was paused has made few calls, and does not know yet. */
bool commit_is_stuck(const struct cluster *cluster)
{
	return cluster->own.stuck_calls >= STUCK_CALLS &&
		(cluster->flight.bytes.len || cluster->own.probes ||
			cluster->load.step != LOAD_NONE) &&
		cluster->now.boot_ns >= deadline_after(cluster->own.stuck_ns, CLUSTER_PATIENCE_MS);
}

static void session_key(const struct cluster *cluster, struct session_id id, char key[KEY_ROOM])
{
	snprintf(key, KEY_ROOM, "lokt/%s/sessions/%016" PRIx64 ".%010" PRIu32, cluster->config.name,
		id.mount, id.ordinal);
}

static struct batch batch_of(const struct cluster *cluster, enum batch_kind kind)
{
	const struct membership *membership = cluster->membership;
	const struct machine *machine = cluster->machine;
	/* A new server has not given the answers that the previous one left, and may not know all open files yet. */
	const bool settled = cluster->own.phase != PHASE_FENCING && cluster->resumed;

	return (struct batch){.kind = kind,
		.sender = {membership->mount, membership->ordinal},
		.card = cluster->config.card,
		.epoch = membership->lasting.epoch,
		.asks = kind == BATCH_EVENTS &&
			(migration_asks(cluster) ||
				(cluster->load.damaged && own_rules(cluster) > 1)),
		.report = {.rules = cluster->config.settings.rules,
			.sent_ns = cluster->now.boot_ns,
			.time_ns = cluster->now.boot_ns + (uint64_t)membership->lead_ns,
			.wall_ms = cluster->now.wall_ms,
			.applied = machine->count,
			.history = machine->history,
			.seq = machine->chain.head.seq,
			.h = hash_bits(machine->chain.head.h),
			.settled = settled ? tickets_settled(cluster) : 0,
			.checkpoint = cluster->store.computed}};
}

static void pins_write(const struct machine *machine, struct text *pins)
{
	for (size_t i = 0; i < ARRAY_COUNT(&machine->doomed, struct node *); i++) {
		const struct node *node = *ARRAY_AT(&machine->doomed, struct node *, i);

		if (node->opens > 0)
			pack_number(&(struct pack){.out = pins}, node->number, UINT64_MAX);
	}
}

/* Makes the next batch. */
static void flight_begin(struct cluster *cluster, enum batch_kind kind, uint64_t slot)
{
	struct text *bytes = &cluster->flight.bytes, *pins = &cluster->tickets.scratch;
	struct batch batch = batch_of(cluster, kind);

	pins->len = 0;
	pins->failed = bytes->failed = false;
	pins_write(cluster->machine, pins);
	batch.pins = (struct bytes){pins->data, pins->len};
	cluster->flight.slot = slot;
	if (pins->failed || !flight_load(cluster, &batch.proposals) ||
		!text_reserve(bytes, 2 * sizeof(batch) + pins->len + batch.proposals.len)) {
		is_due(cluster, cluster->now.boot_ns + MS);
		return;
	}
	batch_pack(&(struct pack){.out = bytes}, &batch);
	cluster->flight.kind = kind;
	cluster->flight.sent_ns = cluster->now.boot_ns;
	cluster->own.urged_ns = NEVER;
	errand_begin(cluster, &cluster->flight.errand, 0);
}

/* The version of the session's key makes a batch land once, in order, and only while its session lives. */
static void flight_send(struct cluster *cluster)
{
	const struct session_id id = {cluster->membership->mount, cluster->membership->ordinal};
	struct text *bytes = &cluster->flight.bytes;
	struct etcd_call call = txn_guarded(cluster);
	char key[KEY_ROOM], first[KEY_ROOM];
	struct entry_room room;

	if (own_rules(cluster) > 1)
		batch_stamp(bytes, cluster->now);
	session_key(cluster, id, key);
	call.compares[2] =
		(struct etcd_compare){key, ETCD_VERSION_IS, (int64_t)cluster->flight.slot};
	call.changes[0] =
		(struct etcd_change){key, cluster->flight.kind == BATCH_LEAVE ? NULL : ""};
	if (cluster->flight.kind == BATCH_JOIN) {
		session_key(cluster, (struct session_id){id.mount, 0}, first);
		call.changes[1] = (struct etcd_change){.key = first, .end = key};
	}
	txn_append(cluster, &call, cluster->flight.kind, (struct bytes){bytes->data, bytes->len},
		&room);
	errand_send(cluster, &cluster->flight.errand, &call, bytes->len);
}

/* Returns how long this host leaves a deadline to the hosts that joined before it. */
static uint64_t rank_ns(
	const struct cluster *cluster, const struct session *own, const struct session *without)
{
	uint64_t delay_ns = 0;

	sessions_each(session, cluster->machine) if (session < own && session != without)
		delay_ns += RANK_NS;
	return delay_ns;
}

/* Returns true if a deadline in the cluster's time has come, and no earlier host has logged it. */
static bool deadline_is_due(struct cluster *cluster, const struct session *own, uint64_t time_ns)
{
	const int64_t local_ns = (int64_t)(time_ns - (uint64_t)cluster->membership->lead_ns);

	return time_ns != NEVER &&
		is_due(cluster,
			(local_ns > 0 ? (uint64_t)local_ns : 0) + rank_ns(cluster, own, NULL));
}

/* Returns true if a file was doomed after this host's last report. */
static bool owes_report(const struct machine *machine, const struct session *own)
{
	for (size_t i = ARRAY_COUNT(&machine->doomed, struct node *); i-- > 0;)
		if ((*ARRAY_AT(&machine->doomed, struct node *, i))->doomed > own->report.settled)
			return true;
	return false;
}

static bool batch_is_due(struct cluster *cluster, const struct session *own)
{
	const struct machine *machine = cluster->machine;
	const uint64_t sent_ns = own->report.sent_ns;

	if (cluster->own.phase == PHASE_FENCING && own->slot == cluster->own.fence)
		return true;
	if (cluster->flight.proposals.len || migration_needs_batch(cluster, own))
		return true;
	if (!list_empty(&cluster->tickets.queue) && own_may_grant(cluster) &&
		is_due(cluster, cluster->tickets.due_ns))
		return true;
	return is_due(cluster, cluster->own.urged_ns) ||
		is_due(cluster, sent_ns + own->card.ttl_ms * MS / BEATS) ||
		(cluster->tickets.waiting && machine_is_old(machine) &&
			is_due(cluster, sent_ns + WAITING_NS)) ||
		(owes_report(machine, own) && is_due(cluster, sent_ns + REPORT_NS)) ||
		(machine->quiet_ns > machine->now.mono_ns &&
			deadline_is_due(cluster, own, machine->quiet_ns)) ||
		deadline_is_due(cluster, own, engine_deadline(machine->engine));
}

/* The comparison fails if the silent host has committed a batch that this host has not seen yet. */
static void gone_send(struct cluster *cluster, const struct session *silent)
{
	struct etcd_call call = txn_guarded(cluster);
	struct batch batch = batch_of(cluster, BATCH_GONE);
	struct text bytes = {0};
	struct entry_room room;
	char key[KEY_ROOM];

	batch.gone = silent->id;
	batch_pack(&(struct pack){.out = &bytes}, &batch);
	session_key(cluster, silent->id, key);
	call.compares[2] = (struct etcd_compare){key, ETCD_VERSION_IS, (int64_t)silent->slot};
	call.changes[0] = (struct etcd_change){key};
	if (!bytes.failed) {
		txn_append(
			cluster, &call, BATCH_GONE, (struct bytes){bytes.data, bytes.len}, &room);
		errand_send(cluster, &cluster->own.gone, &call, 0);
	}
	text_finish(&bytes);
}

static void gone_run(struct cluster *cluster, const struct session *own)
{
	sessions_each(session, cluster->machine)
	{
		const uint64_t end_ns = session->heard_ns + session->card.ttl_ms * MS;

		if (session == own || !is_due(cluster, end_ns) ||
			!is_due(cluster, end_ns + rank_ns(cluster, own, session)))
			continue;
		if (!cluster->own.gone.id)
			errand_begin(cluster, &cluster->own.gone, 0);
		if (errand_is_due(cluster, &cluster->own.gone))
			gone_send(cluster, session);
		return;
	}
	cluster->own.gone.id = 0;
}

/* A join that lands late would begin a session with little time left, so another one replaces it. */
static void join_run(struct cluster *cluster)
{
	const uint64_t patience_ns = cluster->config.card.ttl_ms * MS / 2;

	if (cluster->own.probes)
		return;
	if (cluster->flight.bytes.len && !is_due(cluster, cluster->flight.sent_ns + patience_ns))
		return;
	commit_drop(cluster);
	cluster->membership->ordinal++;
	flight_begin(cluster, BATCH_JOIN, 0);
	is_due(cluster, cluster->now.boot_ns + patience_ns);
}

static bool may_leave(const struct cluster *cluster, const struct session *own)
{
	return (list_empty(&cluster->tickets.queue) || !own_may_grant(cluster)) &&
		!cluster->flight.proposals.len && !checkpoint_is_busy(cluster) &&
		!cluster->cut.errand.id && !migration_needs_batch(cluster, own);
}

/* Processes may still be working under their holds, so a session that has some runs out. */
static void leave_run(struct cluster *cluster, const struct session *own)
{
	uint64_t handle;

	if (host_claim_after(cluster->machine->engine, claim_id(own->number, 0), &handle))
		own_end(cluster);
	else
		flight_begin(cluster, BATCH_LEAVE, own->slot);
}

void commit_run(struct cluster *cluster)
{
	const struct session *own = own_session(cluster);
	const bool idle = cluster->flight.bytes.len == 0;

	if (idle && cluster->own.phase != PHASE_JOINING) {
		cluster->own.stuck_calls = 0;
		flight_settle(cluster, own);
	}
	if (cluster->own.phase == PHASE_JOINING) {
		join_run(cluster);
	} else {
		gone_run(cluster, own);
		if (idle && cluster->leaving && may_leave(cluster, own))
			leave_run(cluster, own);
		else if (idle && batch_is_due(cluster, own))
			flight_begin(cluster, BATCH_EVENTS, own->slot);
	}
	if (errand_is_due(cluster, &cluster->flight.errand))
		flight_send(cluster);
}

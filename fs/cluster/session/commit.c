/* When this host sends a batch, and the transaction that commits it. See replica.h. */
#include <inttypes.h>
#include <stdio.h>

#include "core/rules/hosts.h"
#include "core/state/node.h"
#include "fs/cluster/replica.h"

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
	beat_drop(cluster);
}

/* A host that was paused has made few calls, and does not know yet. */
bool commit_is_stuck(const struct cluster *cluster)
{
	return cluster->own.stuck_calls >= STUCK_CALLS &&
		(cluster->flight.bytes.len || cluster->beat.step != BEAT_NONE ||
			cluster->own.probes || cluster->load.step != LOAD_NONE) &&
		cluster->now.boot_ns >= deadline_after(cluster->own.stuck_ns, CLUSTER_PATIENCE_MS);
}

void session_key(
	const struct cluster *cluster, const char *folder, struct session_id id, char key[KEY_ROOM])
{
	snprintf(key, KEY_ROOM, "lokt/%s/%s/%016" PRIx64 ".%010" PRIu32, cluster->config.name,
		folder, id.mount, id.ordinal);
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
		.ephemeral = cluster->config.ephemeral && rules_of(cluster->machine)->departures,
		.asks = kind == BATCH_EVENTS &&
			(migration_asks(cluster) ||
				(cluster->load.damaged && rules_of(cluster->machine)->deltas)),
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
	for (size_t i = 0; i < machine->doomed.count; i++) {
		const struct node *node = machine->doomed.at[i];

		if (node->opens > 0)
			pack_number(&(struct pack){.out = pins}, node->number, UINT64_MAX);
	}
}

bool pins_have_changed(struct cluster *cluster, const struct session *own)
{
	struct text *pins = &cluster->tickets.scratch;

	pins->len = 0;
	pins->failed = false;
	pins_write(cluster->machine, pins);
	return pins->failed || pins->len != own->pins.len ||
		(pins->len && memcmp(pins->data, own->pins.data, pins->len) != 0);
}

/* Makes the next batch. */
static void flight_begin(struct cluster *cluster, enum batch_kind kind, uint64_t serial)
{
	struct text *bytes = &cluster->flight.bytes, *pins = &cluster->tickets.scratch;
	struct batch batch = batch_of(cluster, kind);
	struct text survey = {0};

	pins->len = 0;
	pins->failed = bytes->failed = false;
	pins_write(cluster->machine, pins);
	batch.pins = (struct bytes){pins->data, pins->len};
	if (kind == BATCH_EVENTS)
		survey_write(cluster, &survey);
	batch.survey = (struct bytes){survey.data, survey.failed ? 0 : survey.len};
	cluster->flight.serial = serial;
	if (pins->failed || !flight_load(cluster, &batch.proposals) ||
		!text_reserve(bytes,
			2 * sizeof(batch) + pins->len + batch.survey.len + batch.proposals.len)) {
		text_finish(&survey);
		is_due(cluster, cluster->now.boot_ns + MS);
		return;
	}
	batch_pack(&(struct pack){.out = bytes}, &batch);
	text_finish(&survey);
	beat_drop(cluster);
	cluster->beat.allowed = rules_of(cluster->machine)->elders;
	cluster->flight.kind = kind;
	cluster->flight.sent_ns = cluster->now.boot_ns;
	cluster->own.urged_ns = NEVER;
	errand_begin(cluster, &cluster->flight.errand, 0);
}

/* Deletes the beat of a session. With a join it is those of its mount's earlier sessions. */
static struct etcd_change beat_delete(
	const struct cluster *cluster, struct session_id id, char keys[2][KEY_ROOM])
{
	const bool joins = cluster->flight.kind == BATCH_JOIN;

	session_key(cluster, BEATS, (struct session_id){id.mount, joins ? 0 : id.ordinal}, keys[0]);
	session_key(cluster, BEATS, id, keys[1]);
	return (struct etcd_change){.key = keys[0], .end = joins ? keys[1] : NULL};
}

/* The version of the session's key makes a batch land once, in order, and only while its session lives. */
static void flight_send(struct cluster *cluster)
{
	const struct session_id id = {cluster->membership->mount, cluster->membership->ordinal};
	struct text *bytes = &cluster->flight.bytes;
	struct etcd_call call = txn_guarded(cluster);
	char key[KEY_ROOM], first[KEY_ROOM], beats[2][KEY_ROOM];
	struct entry_room room;

	if (rules_of(cluster->machine)->outages)
		batch_stamp(bytes, cluster->now);
	session_key(cluster, SESSIONS, id, key);
	call.compares[2] = (struct etcd_compare){
		.key = key, .test = ETCD_VERSION_IS, .version = (int64_t)cluster->flight.serial};
	call.changes[0] = (struct etcd_change){
		.key = key, .value = cluster->flight.kind == BATCH_LEAVE ? NULL : ""};
	if (cluster->flight.kind == BATCH_JOIN) {
		session_key(cluster, SESSIONS, (struct session_id){id.mount, 0}, first);
		call.changes[1] = (struct etcd_change){.key = first, .end = key};
	}
	if (rules_of(cluster->machine)->elders)
		call.changes[call.changes[1].key ? 2 : 1] = beat_delete(cluster, id, beats);
	txn_append(cluster, &call, cluster->flight.kind, (struct bytes){bytes->data, bytes->len},
		&room);
	errand_send(cluster, &cluster->flight.errand, &call, bytes->len);
}

uint64_t rank_ns(
	const struct cluster *cluster, const struct session *own, const struct session *without)
{
	uint64_t delay_ns = 0;

	sessions_each(session, cluster->machine)
		if (session < own && session != without)
			delay_ns += RANK_NS;
	return delay_ns;
}

/* As rank_ns(), but a host that stands in does not wait for all the silent ones. */
static uint64_t turn_ns(
	const struct cluster *cluster, const struct session *own, const struct session *without)
{
	const uint64_t delay_ns = rank_ns(cluster, own, without);

	return delay_ns > ELDERS * RANK_NS && rules_of(cluster->machine)->elders &&
			own_presides(cluster, own)
		? ELDERS * RANK_NS
		: delay_ns;
}

/* Returns true if a deadline in the cluster's time has come, and no earlier host has logged it. */
static bool deadline_is_due(struct cluster *cluster, const struct session *own, uint64_t time_ns)
{
	const int64_t local_ns = (int64_t)(time_ns - (uint64_t)cluster->membership->lead_ns);
	const uint64_t due_ns = local_ns > 0 ? (uint64_t)local_ns : 0;

	/* Most turns end before the rank is counted. */
	return time_ns != NEVER && (own_is_elder(cluster) || is_due(cluster, due_ns + RANK_NS)) &&
		is_due(cluster, due_ns + turn_ns(cluster, own, NULL));
}

/* Returns true if a file was doomed after this host's last report. Where some hosts report by their beats, haste is no use. */
static bool owes_report(const struct machine *machine, const struct session *own)
{
	for (size_t i = machine->doomed.count; i-- > 0;)
		if (machine->doomed.at[i]->doomed > own->report.settled)
			return sessions_are_elders(machine);
	return false;
}

static bool batch_is_due(struct cluster *cluster, const struct session *own)
{
	const struct machine *machine = cluster->machine;
	const uint64_t sent_ns = own->report.sent_ns;

	if (cluster->own.phase == PHASE_FENCING && own->serial == cluster->own.fence)
		return true;
	if (cluster->flight.proposals.len || migration_needs_batch(cluster, own))
		return true;
	if (!list_empty(&cluster->tickets.queue) && own_may_grant(cluster) &&
		is_due(cluster, cluster->tickets.due_ns))
		return true;
	return is_due(cluster, cluster->own.urged_ns) ||
		(cluster->tickets.waiting && !rules_of(machine)->quiet_waiters &&
			is_due(cluster, sent_ns + WAITING_NS)) ||
		(owes_report(machine, own) && is_due(cluster, sent_ns + REPORT_NS)) ||
		(machine->quiet_ns > machine->now.mono_ns &&
			deadline_is_due(cluster, own, machine->quiet_ns)) ||
		deadline_is_due(cluster, own,
			(rules_of(machine)->quiet_waiters ? engine_shared_deadline
							  : engine_deadline)(machine->engine));
}

/* The comparison fails if the silent host has committed a batch or a beat that this host has not seen yet. */
static void gone_send(struct cluster *cluster, const struct session *silent)
{
	struct etcd_call call = txn_guarded(cluster);
	struct batch batch = batch_of(cluster, BATCH_GONE);
	struct text bytes = {0};
	struct entry_room room;
	char key[KEY_ROOM], beat[KEY_ROOM];

	batch.gone = silent->id;
	batch_pack(&(struct pack){.out = &bytes}, &batch);
	session_key(cluster, SESSIONS, silent->id, key);
	session_key(cluster, BEATS, silent->id, beat);
	call.compares[2] = (struct etcd_compare){
		.key = key, .test = ETCD_VERSION_IS, .version = (int64_t)silent->serial};
	call.changes[0] = (struct etcd_change){.key = key};
	if (rules_of(cluster->machine)->elders) {
		call.compares[3] = (struct etcd_compare){.key = beat,
			.test = ETCD_VERSION_IS,
			.version = session_beat(silent).version};
		call.changes[1] = (struct etcd_change){.key = beat};
	}
	if (!bytes.failed) {
		txn_append(
			cluster, &call, BATCH_GONE, (struct bytes){bytes.data, bytes.len}, &room);
		errand_send(cluster, &cluster->own.gone, &call, 0);
	}
	text_finish(&bytes);
}

static void gone_run(struct cluster *cluster, const struct session *own)
{
	sessions_each(session, cluster->machine) {
		const uint64_t end_ns = session_beat(session).seen_ns + session->card.ttl_ms * MS;

		if (session == own || !is_due(cluster, end_ns) ||
			!is_due(cluster, end_ns + turn_ns(cluster, own, session)))
			continue;
		if (!cluster->own.gone.id || cluster->own.silent != session->number)
			errand_begin(cluster, &cluster->own.gone, 0);
		cluster->own.silent = session->number;
		if (errand_is_due(cluster, &cluster->own.gone))
			gone_send(cluster, session);
		return;
	}
	cluster->own.gone.id = 0;
}

/* No session is ended during a read, which may show its beat. */
static void others_run(struct cluster *cluster, const struct session *own)
{
	if (!own_presides(cluster, own)) {
		cluster->own.gone.id = cluster->survey.errand.id = 0;
		cluster->survey.untold = false;
		return;
	}
	survey_run(cluster, own);
	if (!cluster->survey.errand.id)
		gone_run(cluster, own);
}

/* A join that lands late would begin a session with little time left, so another one replaces it. */
static void join_run(struct cluster *cluster)
{
	const uint64_t patience_ns = cluster->config.card.ttl_ms * MS / 2;

	if (cluster->own.probes || own_is_ending(cluster) || split_lasts(cluster))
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
		flight_begin(cluster, BATCH_LEAVE, own->serial);
}

void commit_run(struct cluster *cluster)
{
	const struct session *own = own_session(cluster);
	const bool idle = cluster->flight.bytes.len == 0;

	if (idle && cluster->own.phase != PHASE_JOINING) {
		if (cluster->beat.step == BEAT_NONE)
			cluster->own.stuck_calls = 0;
		flight_settle(cluster, own);
	}
	if (idle && cluster->own.phase != PHASE_JOINING)
		beat_run(cluster, own);
	if (cluster->load.step != LOAD_NONE)
		return;
	if (cluster->own.phase == PHASE_JOINING) {
		join_run(cluster);
	} else {
		others_run(cluster, own);
		if (idle && cluster->leaving && may_leave(cluster, own))
			leave_run(cluster, own);
		else if (idle && batch_is_due(cluster, own))
			flight_begin(cluster, BATCH_EVENTS, own->serial);
	}
	if (errand_is_due(cluster, &cluster->flight.errand))
		flight_send(cluster);
}

/* Reads the state from etcd: the cluster's charter, the pointer, the parts of a checkpoint and of its bases, and the batches since.
 *
 * The charter is the value of the key "id", in hex digits: the cluster's id (16), machine::key (32) and
 * machine::checkpoint_work (16). The first host makes it, and it never changes. */
#include <inttypes.h>
#include <stdio.h>
#include <syslog.h>

#include "fs/cluster/replica.h"

#define AGAIN_NS (250 * MS) /* after an attempt has failed */
#define DOUBT_NS (50 * MS)  /* for the other members to answer */
#define ASK_NS (2000 * MS)  /* between two requests for a checkpoint */

static void step_begin(struct cluster *cluster, int step, uint64_t delay_ns)
{
	cluster->load.step = step;
	errand_begin(cluster, &cluster->load.errand, delay_ns);
}

void load_note(struct cluster *cluster, const struct etcd_reply *reply)
{
	const bool has_state = (reply->result == ETCD_OK || reply->result == ETCD_MOVING) &&
		(reply->id == cluster->load.errand.id || reply->id == cluster->watch.id ||
			reply->id == cluster->bridge.errand.id);

	if (cluster->loaded || !has_state || ++cluster->load.steps <= cluster->load.most_steps)
		return;
	cluster->load.most_steps = cluster->load.steps;
	cluster->own.stuck_calls = 0;
}

void load_begin(struct cluster *cluster, uint64_t delay_ns)
{
	machine_destroy(cluster->load.machine);
	text_finish(&cluster->load.parts);
	cluster->load.machine = NULL;
	cluster->load.target = NEVER;
	cluster->load.steps = 0;
	cluster->load.same_batch = cluster->load.other_batch = cluster->load.other_line = false;
	cluster->watch.id = cluster->watch.probe.id = 0;
	cluster->survey.errand.id = 0;
	beat_drop(cluster);
	bridge_drop(cluster);
	checkpoint_drop(cluster);
	step_begin(cluster, LOAD_CHARTER, delay_ns);
}

void load_skip(struct cluster *cluster)
{
	cluster->load.useless[1] = cluster->load.useless[0];
	cluster->load.useless[0] = cluster->load.mark.revision;
	load_begin(cluster, 0);
}

static void found_send(struct cluster *cluster)
{
	const struct cluster_config *config = &cluster->config;
	const struct mark beginning = {.revision = (uint64_t)cluster->load.revision};
	char charter[CHARTER_LEN + 1], pointer[POINTER_ROOM];
	struct etcd_call call = {.kind = ETCD_TXN,
		.compares = {{.key = cluster->id_key, .test = ETCD_VERSION_IS, .version = 0}},
		.changes = {{.key = cluster->id_key, .value = charter, .len = CHARTER_LEN}}};

	snprintf(charter, sizeof(charter), "%016" PRIx64 "%016" PRIx64 "%016" PRIx64 "%016" PRIx64,
		config->random[1] | 1, config->random[2], config->random[3],
		config->checkpoint_work);
	pointer_write(
		&(struct pointer){beginning, beginning, rules_row(config->settings.rules)->entries},
		pointer);
	call.changes[1] = (struct etcd_change){
		.key = cluster->pointer_key, .value = pointer, .len = strlen(pointer)};
	errand_send(cluster, &cluster->load.errand, &call, 0);
}

/* A mount that has served keeps trying: the right etcd may come back. */
static void charter_refuse(struct cluster *cluster, const char *found)
{
	cluster_say(cluster, LOG_ERR,
		"cannot join %s: this host belongs to the cluster with the id %016" PRIx64
		", but etcd has %.16s; check etcd=, or use an empty state directory; lokt export "
		"and lokt import move data between clusters",
		cluster->config.name, cluster->membership->lasting.cluster, found);
	cluster->member++;
	if (cluster->membership->ordinal == 0)
		own_end(cluster);
	else
		load_begin(cluster, AGAIN_NS);
}

/* This member may be a stranger, such as one that was installed anew. */
static void charter_doubt(struct cluster *cluster)
{
	snprintf(cluster->trouble, sizeof(cluster->trouble),
		"a member of etcd does not have this cluster, and no majority of the given members "
		"confirms that; check that each etcd= is reachable and belongs to the same etcd");
	cluster->member++;
	load_begin(cluster, DOUBT_NS);
}

static bool charter_fits(const struct cluster *cluster, const struct etcd_reply *reply)
{
	const uint64_t id = cluster->membership->lasting.cluster;

	return reply->len == CHARTER_LEN && (!id || id == hash_bits(reply->value));
}

static void charter_take(struct cluster *cluster, const struct etcd_reply *reply)
{
	struct lasting *lasting = &cluster->membership->lasting;

	cluster->load.revision = reply->revision;
	if (reply->doubtful && !charter_fits(cluster, reply)) {
		charter_doubt(cluster);
	} else if (reply->version == 0 && !lasting->cluster) {
		step_begin(cluster, LOAD_FOUND, 0);
	} else if (reply->len != CHARTER_LEN) {
		charter_refuse(cluster, "no such cluster");
	} else if (!charter_fits(cluster, reply)) {
		charter_refuse(cluster, reply->value);
	} else {
		memcpy(cluster->charter, reply->value, CHARTER_LEN);
		if (!lasting->cluster) {
			lasting->cluster = hash_bits(cluster->charter);
			cluster->ops.remember(cluster->ops.context);
		}
		step_begin(cluster, LOAD_POINTER, 0);
	}
}

/* Asks the hosts that have the state to store a checkpoint, if the pointer still has this version. */
static void checkpoint_ask(struct cluster *cluster, int64_t version)
{
	struct batch batch = {.kind = BATCH_ASK,
		.report = {
			.rules = cluster->config.settings.rules, .sent_ns = cluster->now.boot_ns}};
	struct etcd_call call = txn_guarded(cluster);
	struct text bytes = {0};
	struct entry_room room;
	struct errand once;

	batch_pack(&(struct pack){.out = &bytes}, &batch);
	call.compares[1] = (struct etcd_compare){
		.key = cluster->pointer_key, .test = ETCD_VERSION_IS, .version = version};
	if (!bytes.failed) {
		txn_append(cluster, &call, BATCH_ASK, (struct bytes){bytes.data, bytes.len}, &room);
		errand_begin(cluster, &once, 0);
		errand_send(cluster, &once, &call, 0);
	}
	text_finish(&bytes);
}

/* Neither checkpoint in this version of the pointer can be used. */
static void checkpoint_await(struct cluster *cluster, int64_t version)
{
	if (cluster->load.asked_ns && cluster->now.boot_ns < cluster->load.asked_ns + ASK_NS)
		return;
	cluster_say(cluster, LOG_WARNING,
		"cannot read the state of %s: its checkpoint or its log is incomplete; waiting for "
		"a running host to store a new one. If none runs, restore a backup of etcd, "
		"without --mark-compacted if version 0.1.0 wrote it",
		cluster->config.name);
	cluster->load.asked_ns = cluster->now.boot_ns;
	/* A restore may bring that history back. */
	cluster->load.useless[0] = cluster->load.useless[1] = 0;
	checkpoint_ask(cluster, version);
}

static void replay_begin(struct cluster *cluster)
{
	const struct text *parts = &cluster->load.parts;
	const struct mark *mark = &cluster->load.mark;
	struct machine *machine = cluster->load.machine = machine_create();

	if (!machine ||
		(mark->count &&
			!machine_load(machine, (struct bytes){parts->data, mark->size},
				(struct bytes){
					parts->data + mark->size, parts->len - mark->size}))) {
		cluster_say(cluster, LOG_ERR,
			"cannot load the checkpoint of %s: not enough memory, or it is from a "
			"newer loktfs; retrying",
			cluster->config.name);
		load_begin(cluster, AGAIN_NS);
		return;
	}
	text_finish(&cluster->load.parts);
	memcpy(machine->key, cluster->charter + 16, CHAIN_KEY);
	machine->checkpoint_work = hash_bits(cluster->charter + 16 + CHAIN_KEY);
	machine->revision = machine->checkpoint.revision = (int64_t)mark->revision;
	cluster->load.step = LOAD_REPLAY;
	follow_begin(cluster);
	load_progress(cluster);
}

/* Later deltas would build on a damaged one. The older checkpoint may merely have been deleted meanwhile. */
static void parts_fail(struct cluster *cluster)
{
	cluster->load.damaged |= cluster->load.mark.count == cluster->load.stored;
	load_skip(cluster);
}

static void piece_begin(struct cluster *cluster, struct mark piece)
{
	cluster->load.piece = piece;
	cluster->load.start = cluster->load.parts.len;
	if (piece.count)
		step_begin(cluster, LOAD_PARTS, 0);
	else
		replay_begin(cluster);
}

static void part_take(struct cluster *cluster, const struct etcd_reply *reply)
{
	struct text *parts = &cluster->load.parts;

	text_add(parts, reply->value, reply->len);
	if (parts->failed) {
		load_begin(cluster, AGAIN_NS);
		return;
	}
	const struct bytes bytes = {
		parts->data + cluster->load.start, parts->len - cluster->load.start};

	if (bytes.len < cluster->load.piece.size)
		step_begin(cluster, LOAD_PARTS, 0);
	else if (bytes.len > cluster->load.piece.size || hash_of(bytes) != cluster->load.piece.hash)
		parts_fail(cluster);
	else
		piece_begin(cluster, delta_base(bytes, &cluster->load.floor));
}

static bool is_useless(const struct cluster *cluster, const struct mark *mark)
{
	return mark->revision == cluster->load.useless[0] ||
		mark->revision == cluster->load.useless[1];
}

/* The older checkpoint gives this host more lines. It gets one try, since the next checkpoint may delete it meanwhile. */
static void pointer_take(struct cluster *cluster, const struct etcd_reply *reply)
{
	struct pointer pointer;

	if (!pointer_read(&pointer, reply) ||
		(is_useless(cluster, &pointer.newer) && is_useless(cluster, &pointer.older))) {
		checkpoint_await(cluster, reply->version);
		load_begin(cluster, AGAIN_NS);
		return;
	}
	const bool behind = cluster->audit.head.seq < pointer.newer.seq;

	cluster->load.mark =
		(behind && !cluster->load.useless[0]) || is_useless(cluster, &pointer.newer)
		? pointer.older
		: pointer.newer;
	cluster->load.stored = pointer.newer.count;
	cluster->last_bare = 0;
	cluster->history_needed = pointer.complete ? 0 : pointer.newer.count + !pointer.newer.count;
	cluster->load.floor = 0;
	piece_begin(cluster, cluster->load.mark);
}

void load_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	if (cluster->load.step == LOAD_FOUND && reply->succeeded)
		cluster_say(cluster, LOG_NOTICE,
			"created the cluster %s: etcd had none of that name", cluster->config.name);
	if (reply->result != ETCD_OK || cluster->load.step == LOAD_FOUND) {
		load_begin(cluster, 0);
	} else if (cluster->load.step == LOAD_CHARTER) {
		charter_take(cluster, reply);
	} else if (cluster->load.step == LOAD_POINTER) {
		pointer_take(cluster, reply);
	} else if (reply->len == 0) {
		parts_fail(cluster);
	} else {
		part_take(cluster, reply);
	}
}

void load_run(struct cluster *cluster)
{
	struct etcd_call call = {.kind = ETCD_GET, .key = cluster->id_key};
	char key[KEY_ROOM];

	if (!errand_is_due(cluster, &cluster->load.errand))
		return;
	if (cluster->load.step == LOAD_POINTER)
		call.key = cluster->pointer_key;
	if (cluster->load.step == LOAD_PARTS) {
		part_key(cluster, &cluster->load.piece,
			cluster->load.parts.len - cluster->load.start, key);
		call.key = key;
	}
	if (cluster->load.step == LOAD_FOUND)
		found_send(cluster);
	else
		errand_send(cluster, &cluster->load.errand, &call,
			cluster->load.step == LOAD_PARTS ? cluster->config.part_size : 0);
}

static void load_finish(struct cluster *cluster)
{
	struct machine *machine = cluster->load.machine;
	const bool lines_lost =
		cluster->load.other_line || machine->chain.head.seq < cluster->audit.head.seq;
	const bool restored = history_is_lost(cluster, machine, lines_lost);

	sessions_each(session, machine) {
		const struct session *known = session_find(cluster->machine, session->id);

		session->heard_ns = cluster->now.boot_ns;
		if (known && known->serial == session->serial && cluster->load.same_batch &&
			!cluster->machine->starved) {
			session->heard_ns = known->heard_ns;
			session->beat = known->beat;
		}
	}
	/* The batches since the checkpoint are no new events. */
	engine_inherit_counters(machine->engine, cluster->machine->engine);
	machine_destroy(cluster->machine);
	cluster->machine = machine;
	cluster->load.machine = NULL;
	cluster->load.step = LOAD_NONE;
	cluster->load.useless[0] = cluster->load.useless[1] = 0;
	cluster->load.other_line = false;
	if (!cluster->loaded)
		cluster->own.stuck_calls = 0;
	cluster->loaded = true;
	memset(cluster->chains, 0, sizeof(cluster->chains));
	cluster->ops.reloaded(cluster->ops.context);
	split_loaded(cluster, restored);
	if (restored)
		restore_note(cluster);
	if (lines_lost) {
		audit_flush(cluster);
		cluster->audit.head = machine->chain.head;
		cluster->audit.gap = true;
	}
	follow_remember(cluster);
	own_update(cluster);
	chains_compare(cluster, NULL, NULL);
	tickets_catch_up(cluster);
	commit_urge(cluster, 0);
}

void load_progress(struct cluster *cluster)
{
	const struct machine *machine = cluster->load.machine;
	const struct chain_head *head = &machine->chain.head;

	if (machine->count && machine->count == cluster->membership->count) {
		cluster->load.same_batch = machine->history == cluster->membership->history;
		cluster->load.other_batch = !cluster->load.same_batch;
	}
	if (head->seq && head->seq == cluster->audit.head.seq &&
		strcmp(head->h, cluster->audit.head.h) != 0)
		cluster->load.other_line = true;
	if (follow_knows_rules(cluster, machine) && machine->count >= cluster->load.target)
		load_finish(cluster);
}

/* Stores checkpoints in etcd. See replica.h.
 *
 * Its writer and the elders compute it after the same batch, and report its hash. The writer stores the parts and then
 * switches the pointer. It begins once another host has reported the same hash, or at once if there is no other host.
 * The same transaction appends a BATCH_STORED, so all hosts know on which delta the next one can build. */
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "fs/cluster/replica.h"

/* Until a host reports its hash, unless it has a batch to send before. */
#define CONFIRM_NS (50 * MS)
#define MARK_LEN (6 * 17)
#define NO_HISTORY (1ULL << 62) /* a revision that etcd never reaches */
#define LEAST_PART 256          /* bytes */
/* A delta has parts of down to this fraction of the size, since commits queue behind them. */
#define SMALL_PARTS 16
#define FEW_PARTS 256 /* only a delta with more has larger ones */

static void mark_write(const struct mark *mark, char *text)
{
	sprintf(text,
		"%016" PRIx64 " %016" PRIx64 " %016" PRIx64 " %016" PRIx64 " %016" PRIx64
		" %016" PRIx64 "\n",
		mark->revision, mark->count, mark->seq, mark->size, mark->hash, mark->part_size);
}

static struct mark mark_read(const char *text)
{
	return (struct mark){hash_bits(text), hash_bits(text + 17), hash_bits(text + 34),
		hash_bits(text + 51), hash_bits(text + 68), hash_bits(text + 85)};
}

/* It begins with the oldest revision that the cluster needs, so that ETCD_LEAST finds that of all clusters. If it needs none,
 * the revision of the older checkpoint follows on a third line. */
void pointer_write(const struct pointer *pointer, char text[POINTER_ROOM])
{
	struct mark older = pointer->older;

	if (pointer->complete)
		older.revision = NO_HISTORY;
	mark_write(&older, text);
	mark_write(&pointer->newer, text + MARK_LEN);
	if (pointer->complete)
		sprintf(text + 2 * MARK_LEN, "%016" PRIx64 "\n", pointer->older.revision);
}

bool pointer_read(struct pointer *pointer, const struct etcd_reply *reply)
{
	if (reply->len < 2 * MARK_LEN)
		return false;
	*pointer = (struct pointer){mark_read(reply->value), mark_read(reply->value + MARK_LEN),
		reply->len >= POINTER_ROOM - 1};
	if (pointer->complete)
		pointer->older.revision = hash_bits(reply->value + 2 * MARK_LEN);
	return true;
}

void part_key(
	const struct cluster *cluster, const struct mark *mark, size_t offset, char key[KEY_ROOM])
{
	snprintf(key, KEY_ROOM, "lokt/%s/parts/%016" PRIx64 ".%016" PRIx64 ".%" PRIu64 ".%zu",
		cluster->config.name, mark->count, mark->hash, mark->part_size, offset);
}

bool checkpoint_is_busy(const struct cluster *cluster)
{
	return cluster->store.step != STORE_NONE && cluster->store.confirmed;
}

static void store_end(struct cluster *cluster)
{
	text_finish(&cluster->store.bytes);
	cluster->store.step = STORE_NONE;
	cluster->store.errand.id = 0;
}

void checkpoint_drop(struct cluster *cluster)
{
	store_end(cluster);
	cluster->cut.errand.id = 0;
}

static void step_begin(struct cluster *cluster, int step)
{
	cluster->store.step = step;
	errand_begin(cluster, &cluster->store.errand, 0);
}

static size_t part_size_of(const struct cluster *cluster, size_t size)
{
	const size_t most = cluster->config.part_size, least = MAX(most / SMALL_PARTS, LEAST_PART);

	if (!rules_of(cluster->machine)->deltas || size / FEW_PARTS > most || least > most / 8)
		return most;
	return size / FEW_PARTS > least ? size / FEW_PARTS : least;
}

/* The sender of the batch is the writer, since it was alive a moment ago. Without one, every elder writes the same parts. */
static void checkpoint_compute(struct cluster *cluster, const struct session *sender)
{
	struct machine *machine = cluster->machine;
	const bool elder = own_is_elder(cluster);
	const bool writes =
		sender && !sender->ended ? sender->number == cluster->own.number : elder;
	const bool busy = writes && checkpoint_is_busy(cluster);
	const bool complete = migration_is_ripe(cluster);
	struct text bytes = {0};

	if (complete && !busy)
		cluster->history_needed = 0;
	if (!writes && !elder)
		return;
	machine_save(machine, &bytes);
	cluster->store.computed = bytes.failed ? 0 : hash_of((struct bytes){bytes.data, bytes.len});
	if (elder)
		commit_urge(cluster, CONFIRM_NS);
	if (!writes || busy || bytes.failed || !cluster->own.number) {
		text_finish(&bytes);
		return;
	}
	store_end(cluster);
	cluster->store.bytes = bytes;
	cluster->store.delta = rules_of(machine)->deltas;
	cluster->store.compacts = series_compacts(machine);
	cluster->store.done = 0;
	cluster->store.confirmed = false;
	cluster->store.pointer.complete = complete;
	cluster->store.pointer.newer =
		(struct mark){(uint64_t)machine->revision, machine->count, machine->chain.head.seq,
			bytes.len, cluster->store.computed, part_size_of(cluster, bytes.len)};
	step_begin(cluster, STORE_PARTS);
}

static void switch_end(struct cluster *cluster)
{
	store_end(cluster);
	cut_begin(cluster);
}

/* The watch may be faster than the reply to the switch. */
static void stored_note(struct cluster *cluster, const struct mark *mark)
{
	if (cluster->store.step == STORE_SWITCH &&
		mark->count == cluster->store.pointer.newer.count)
		switch_end(cluster);
}

void checkpoint_note(
	struct cluster *cluster, const struct session *sender, const struct batch *batch)
{
	const struct machine *machine = cluster->machine;
	const struct session *first = session_after(machine, NULL);

	if (sender && sender->id.mount != cluster->membership->mount &&
		(!cluster->dispute.open || !rules_of(machine)->elders) &&
		batch->report.checkpoint == cluster->store.pointer.newer.hash)
		cluster->store.confirmed = true;
	if (batch->kind == BATCH_STORED)
		stored_note(cluster, &batch->stored);
	if (batch->kind == BATCH_ASK || batch->asks)
		cluster->load.damaged = false;
	if (machine->checkpoint.count == machine->count)
		checkpoint_compute(cluster, sender);
	if (first && !session_after(machine, first))
		cluster->store.confirmed = true;
}

void checkpoint_shrink(struct cluster *cluster)
{
	struct mark *mark = &cluster->store.pointer.newer;

	if (cluster->store.step != STORE_PARTS || mark->part_size < 2 * LEAST_PART)
		return;
	cluster->config.part_size = mark->part_size /= 2;
	cluster->store.done = 0;
	step_begin(cluster, STORE_PARTS);
}

static size_t part_len(const struct cluster *cluster)
{
	const size_t left = cluster->store.bytes.len - cluster->store.done;
	const size_t most = cluster->store.pointer.newer.part_size;

	return left < most ? left : most;
}

/* A part needs the one before it, and the pointer needs the last one. So a restore of etcd cannot leave a hole. */
static void part_send(struct cluster *cluster)
{
	const struct mark *mark = &cluster->store.pointer.newer;
	const size_t done = cluster->store.done;
	struct etcd_call call = txn_guarded(cluster);
	char key[KEY_ROOM], before[KEY_ROOM];

	part_key(cluster, mark, done, key);
	call.compares[2] = (struct etcd_compare){
		.key = key, .test = ETCD_VERSION_IS, .version = 0}; /* a repeat takes no room */
	if (done) {
		part_key(cluster, mark, done - mark->part_size, before);
		call.compares[3] = (struct etcd_compare){
			.key = before, .test = ETCD_VERSION_ABOVE, .version = 0};
	}
	call.changes[0] = (struct etcd_change){
		.key = key, .value = cluster->store.bytes.data + done, .len = part_len(cluster)};
	errand_send(cluster, &cluster->store.errand, &call, part_len(cluster));
}

/* Switches the pointer, and deletes the parts of the checkpoints that are not needed any more. */
static void switch_send(struct cluster *cluster)
{
	const struct mark *mark = &cluster->store.pointer.newer;
	struct batch batch = {.kind = BATCH_STORED, .stored = *mark};
	struct etcd_call call = txn_guarded(cluster);
	char value[POINTER_ROOM], last[KEY_ROOM], from[KEY_ROOM], to[KEY_ROOM];
	struct text bytes = {0};
	struct entry_room room;

	pointer_write(&cluster->store.pointer, value);
	part_key(cluster, mark, (mark->size - 1) / mark->part_size * mark->part_size, last);
	part_key(cluster, &(struct mark){0}, 0, from);
	part_key(cluster, &(struct mark){.count = cluster->store.floor}, 0, to);
	call.changes[0] = (struct etcd_change){
		.key = cluster->pointer_key, .value = value, .len = strlen(value)};
	if (cluster->store.floor)
		call.changes[1] = (struct etcd_change){.key = from, .end = to};
	batch_pack(&(struct pack){.out = &bytes}, &batch);
	if (cluster->store.delta && !bytes.failed)
		txn_append(
			cluster, &call, BATCH_STORED, (struct bytes){bytes.data, bytes.len}, &room);
	call.compares[2] = (struct etcd_compare){.key = cluster->pointer_key,
		.test = ETCD_VERSION_IS,
		.version = cluster->store.version};
	call.compares[3] =
		(struct etcd_compare){.key = last, .test = ETCD_VERSION_ABOVE, .version = 0};
	if (bytes.failed)
		is_due(cluster, cluster->now.boot_ns + MS);
	else
		errand_send(cluster, &cluster->store.errand, &call, 0);
	text_finish(&bytes);
}

void checkpoint_run(struct cluster *cluster)
{
	struct errand *errand = &cluster->store.errand;

	if (!cluster->store.confirmed || !errand_is_due(cluster, errand))
		return;
	if (cluster->store.step == STORE_PARTS)
		part_send(cluster);
	else if (cluster->store.step == STORE_READ)
		errand_send(cluster, errand,
			&(struct etcd_call){.kind = ETCD_GET, .key = cluster->pointer_key}, 0);
	else
		switch_send(cluster);
}

/* Chooses the pointer's older checkpoint, and what stays in etcd. `found` is the pointer so far. */
static void older_choose(struct cluster *cluster, const struct pointer *found)
{
	const struct stored *older = series_behind(cluster->machine, REACH_OLDER);
	const struct stored *kept = series_behind(cluster->machine, REACH_KEPT);
	struct pointer *own = &cluster->store.pointer;

	cluster->store.span =
		cluster->store.delta ? own->newer.revision - found->newer.revision : 0;
	if (!cluster->store.delta) {
		own->older = found->newer;
		cluster->store.floor = own->older.count;
		cluster->store.kept = own->older.revision;
		return;
	}
	own->older = found->older;
	if (older && older->mark.count > own->older.count && older->mark.count < own->newer.count)
		own->older = older->mark;
	if (kept && kept->mark.count > own->older.count)
		kept = NULL;
	cluster->store.floor = kept ? kept->floor : 0;
	cluster->store.kept = kept ? kept->mark.revision : 0;
}

/* A small delta lets commits pass between its parts, as long as it keeps up with them. */
static bool has_time(const struct cluster *cluster)
{
	return cluster->store.delta && !cluster->leaving &&
		cluster->store.pointer.newer.part_size < cluster->config.part_size &&
		cluster->machine->checkpoint.work < cluster->store.done;
}

void checkpoint_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	const struct mark *own = &cluster->store.pointer.newer;
	struct pointer found = {.older = *own, .newer = *own};

	if (cluster->store.step == STORE_PARTS) {
		cluster->store.done += part_len(cluster);
		cluster->store.step = part_len(cluster) ? STORE_PARTS : STORE_READ;
		errand_begin(cluster, &cluster->store.errand, has_time(cluster) ? YIELD_NS : 0);
	} else if (cluster->store.step == STORE_SWITCH) {
		switch_end(cluster);
	} else if (!pointer_read(&found, reply) || found.newer.count < own->count) {
		older_choose(cluster, &found);
		cluster->store.version = reply->version;
		step_begin(cluster, STORE_SWITCH);
	} else {
		store_end(cluster);
	}
}

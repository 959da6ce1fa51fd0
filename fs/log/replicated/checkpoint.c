/* Stores checkpoints in etcd, and deletes the entries before them. See replica.h.
 *
 * All hosts compute the checkpoint after the same batch and report its hash. One of them writes the parts and then
 * switches the pointer. It begins once another host has reported the same hash, or at once if there is no other host. */
#include <inttypes.h>
#include <stdio.h>

#include "replica.h"

#define CONFIRM_NS                                                                                 \
	(50 * MS) /* until a host reports its hash, unless it has a batch to send before */
#define MARK_LEN (6 * 17)
#define NO_HISTORY (1ULL << 62) /* a revision that etcd never reaches */
#define LEAST_PART 256          /* bytes */
#define FIRST_MARGIN 8          /* revisions */
#define CUT_BYTES (1 << 20)     /* deleting entries takes about as long as moving so many */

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

void checkpoint_drop(struct cluster *cluster)
{
	text_finish(&cluster->store.bytes);
	cluster->store.step = STORE_NONE;
	cluster->store.errand.id = 0;
}

static void step_begin(struct cluster *cluster, int step)
{
	cluster->store.step = step;
	errand_begin(cluster, &cluster->store.errand, 0);
}

/* The sender of the batch is the writer, since it was alive a moment ago. Without one, every host writes the same parts. */
static void checkpoint_compute(struct cluster *cluster, const struct session *sender)
{
	struct machine *machine = cluster->machine;
	const bool writes = !sender || sender->ended || sender->number == cluster->own.number;
	const bool busy = writes && checkpoint_is_busy(cluster);
	const bool complete = migration_is_ripe(cluster);
	struct text bytes = {0};

	machine_save(machine, &bytes);
	cluster->store.computed = bytes.failed ? 0 : hash_of((struct bytes){bytes.data, bytes.len});
	commit_urge(cluster, CONFIRM_NS);
	if (complete && !busy)
		cluster->history_needed = 0;
	if (!writes || busy || bytes.failed || !cluster->own.number) {
		text_finish(&bytes);
		return;
	}
	checkpoint_drop(cluster);
	cluster->store.bytes = bytes;
	cluster->store.done = 0;
	cluster->store.confirmed = false;
	cluster->store.pointer.complete = complete;
	cluster->store.pointer.newer =
		(struct mark){(uint64_t)machine->revision, machine->count, machine->chain.head.seq,
			bytes.len, cluster->store.computed, cluster->config.part_size};
	step_begin(cluster, STORE_PARTS);
}

void checkpoint_note(
	struct cluster *cluster, const struct session *sender, const struct batch *batch)
{
	const struct machine *machine = cluster->machine;
	const struct session *first = session_after(machine, NULL);

	if (sender && sender->id.mount != cluster->membership->mount &&
		batch->report.checkpoint == cluster->store.pointer.newer.hash)
		cluster->store.confirmed = true;
	if (machine->checkpoint.count == machine->count)
		checkpoint_compute(cluster, sender);
	if (first && !session_after(machine, first))
		cluster->store.confirmed = true;
}

void checkpoint_shrink(struct cluster *cluster)
{
	if (cluster->store.step != STORE_PARTS || cluster->config.part_size < 2 * LEAST_PART)
		return;
	cluster->store.pointer.newer.part_size = cluster->config.part_size /= 2;
	cluster->store.done = 0;
	step_begin(cluster, STORE_PARTS);
}

static size_t part_len(const struct cluster *cluster)
{
	const size_t left = cluster->store.bytes.len - cluster->store.done;

	return left < cluster->config.part_size ? left : cluster->config.part_size;
}

static void part_send(struct cluster *cluster)
{
	struct etcd_call call = txn_guarded(cluster);
	char key[KEY_ROOM];

	part_key(cluster, &cluster->store.pointer.newer, cluster->store.done, key);
	call.compares[2] =
		(struct etcd_compare){key, ETCD_VERSION_IS, 0}; /* a repeat takes no room */
	call.changes[0] = (struct etcd_change){
		key, cluster->store.bytes.data + cluster->store.done, part_len(cluster)};
	errand_send(cluster, &cluster->store.errand, &call, part_len(cluster));
}

/* Switches the pointer, and deletes the parts of all checkpoints before the two that it names. */
static void switch_send(struct cluster *cluster)
{
	const struct pointer *pointer = &cluster->store.pointer;
	struct etcd_call call = txn_guarded(cluster);
	char value[POINTER_ROOM], first[KEY_ROOM], from[KEY_ROOM], to[KEY_ROOM];

	pointer_write(pointer, value);
	part_key(cluster, &pointer->newer, 0, first);
	part_key(cluster, &(struct mark){0}, 0, from);
	part_key(cluster, &(struct mark){.count = pointer->older.count}, 0, to);
	call.compares[2] = (struct etcd_compare){
		cluster->pointer_key, ETCD_VERSION_IS, cluster->store.version};
	call.compares[3] = (struct etcd_compare){first, ETCD_VERSION_ABOVE, 0};
	call.changes[0] = (struct etcd_change){cluster->pointer_key, value, strlen(value)};
	if (pointer->older.count)
		call.changes[1] = (struct etcd_change){.key = from, .end = to};
	errand_send(cluster, &cluster->store.errand, &call, 0);
}

/* Deletes the entries before the older checkpoint. A batch that was long on its way has an earlier key than its place in the
 * log. If the range has such a one that is still needed, nothing is deleted, and the next attempt leaves a wider margin. */
static void cut_send(struct cluster *cluster)
{
	const struct pointer *pointer = &cluster->store.pointer;
	struct etcd_call call = txn_guarded(cluster);
	char value[POINTER_ROOM], from[KEY_ROOM], to[KEY_ROOM];

	pointer_write(pointer, value);
	entry_key(cluster, 0, 0, from);
	entry_key(cluster, pointer->older.revision - cluster->store.margin, 0, to);
	call.compares[2] =
		(struct etcd_compare){cluster->pointer_key, ETCD_VALUE_IS, .value = value};
	call.compares[3] = (struct etcd_compare){
		from, ETCD_PUT_BEFORE, (int64_t)pointer->older.revision, .end = to};
	call.changes[0] = (struct etcd_change){.key = from, .end = to};
	errand_send(cluster, &cluster->store.errand, &call, CUT_BYTES);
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
	else if (cluster->store.step == STORE_SWITCH)
		switch_send(cluster);
	else
		cut_send(cluster);
}

/* Begins the next attempt to delete entries, or ends the checkpoint. */
static void cut_continue(struct cluster *cluster, bool done)
{
	const uint64_t margin = cluster->store.margin;

	cluster->store.margin = cluster->store.step == STORE_CUT ? margin * 4 : FIRST_MARGIN;
	if (!done && cluster->store.margin < cluster->store.pointer.older.revision) {
		step_begin(cluster, STORE_CUT);
		return;
	}
	checkpoint_drop(cluster);
	compaction_ask(cluster);
}

void checkpoint_receive(struct cluster *cluster, const struct etcd_reply *reply)
{
	struct pointer *own = &cluster->store.pointer, found;
	const bool valid = pointer_read(&found, reply);

	if (cluster->store.step == STORE_PARTS) {
		cluster->store.done += part_len(cluster);
		step_begin(cluster, part_len(cluster) ? STORE_PARTS : STORE_READ);
	} else if (cluster->store.step != STORE_READ) {
		cut_continue(cluster, cluster->store.step == STORE_CUT && reply->succeeded);
	} else if (!valid || found.newer.count < own->newer.count) {
		own->older = valid ? found.newer : own->newer;
		cluster->store.version = reply->version;
		step_begin(cluster, STORE_SWITCH);
	} else {
		checkpoint_drop(cluster);
	}
}

/* Checks the checkpoints that are stored in etcd. Loading one must give the state that the judge's own state machine had at
 * the same batch. See judge.h. */
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "core/state/node.h"
#include "fs/cluster/host/host.h"
#include "judge.h"

struct witness {
	uint64_t count;
	uint64_t hash; /* of the whole state */
};

static ARRAY(struct witness) witnesses;

/* The checkpoint's own bytes stand for all that the engine does not have. */
static uint64_t state_hash(struct machine *machine)
{
	struct text text = {0};
	uint64_t hash;

	state_write(machine->engine, &text);
	machine_save(machine, &text);
	for (const struct node *node = NULL;
		(node = node_after(machine->engine, node ? node->number : 0));) {
		const struct file_delta_span *span =
			file_delta_span_find(&machine->series, node->number);

		if (span)
			text_add(&text, (const char *)&span->stamp, sizeof(span->stamp));
	}
	hash = hash_of((struct bytes){text.data, text.len});
	text_finish(&text);
	return hash;
}

static void sums_check(void)
{
	char kept[CHAIN_HEX + 1], fresh[CHAIN_HEX + 1];

	for (const struct node *node = NULL;
		(node = node_after(observer->engine, node ? node->number : 0));) {
		file_delta_span_sum(observer, node, kept);
		chain_sum(observer->key, node->contents, node->size, fresh);
		must(strcmp(kept, fresh) == 0, "file %" PRIu64 " has a wrong checksum",
			node->number);
	}
}

void judge_checkpoint(void)
{
	if (observer->checkpoint.count != observer->count)
		return;
	const struct witness witness = {observer->count, state_hash(observer)};

	array_add(&witnesses, witness);
	sums_check();
}

/* After a restore, the later witness counts. */
static uint64_t witness_find(uint64_t count)
{
	for (size_t i = witnesses.count; i-- > 0;)
		if (witnesses.at[i].count == count)
			return witnesses.at[i].hash;
	return 0;
}

/* Appends the parts of a delta. Returns false if a story has deleted one. */
static bool delta_fetch(const struct checkpoint_ref *mark, struct text *parts)
{
	for (uint64_t at = 0; at < mark->size; at += mark->part_size) {
		char key[128];

		sprintf(key, "lokt/sim/parts/%016" PRIx64 ".%016" PRIx64 ".%" PRIu64 ".%" PRIu64,
			mark->count, mark->hash, mark->part_size, at);
		const struct etcd_reply part = store_get(key);

		must(part.len || mark->count <= store.damaged, "etcd has lost %s", key);
		if (!part.len)
			return false;
		struct bytes plain = {part.value, part.len};
		struct text room = {};

		if (part.len < MIN(mark->part_size, mark->size - at))
			must(frame_expand(&plain, &room), "%s is damaged", key);
		text_add(parts, plain.data, plain.len);
		text_finish(&room);
	}
	return true;
}

static void series_check(const struct checkpoint_ref *mark, const struct text *parts)
{
	struct machine *machine = machine_create();

	must(machine_load(machine, (struct bytes){parts->data, mark->size},
		     (struct bytes){parts->data + mark->size, parts->len - mark->size}),
		"checkpoint %" PRIu64 " cannot be loaded", mark->count);
	must(state_hash(machine) == witness_find(mark->count),
		"checkpoint %" PRIu64 " loads as another state", mark->count);
	machine_destroy(machine);
}

size_t judge_stored(const struct checkpoint_ref *mark)
{
	struct text parts = {0};
	struct checkpoint_ref piece = *mark;
	uint64_t floor = 0;
	size_t len = 0;

	for (; piece.count && delta_fetch(&piece, &parts); len = parts.len)
		piece = delta_base((struct bytes){parts.data + len, piece.size}, &floor);
	if (mark->count && !piece.count)
		series_check(mark, &parts);
	text_finish(&parts);
	return piece.count ? 0 : len;
}

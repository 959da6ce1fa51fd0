/* Encodes and decodes a batch, which is one record of the cluster's log. See batch.h.
 *
 * A number is a varint. Bytes and strings are preceded by their length, see pack.h. The fields come in this order:
 *
 *	kind, mount, ordinal
 *	report              rules, sent_ns, time_ns, wall_ms, applied, history, seq, h, settled, checkpoint
 *	BATCH_JOIN only     name, id, boot, ttl_ms, epoch
 *	BATCH_GONE only     the mount and the ordinal of the silent session
 *	BATCH_STORED only   revision, count, seq, size, hash, part_size
 *	pins                bytes: the numbers of the files that await deletion and that the sender has open
 *	proposals           bytes: each proposal as bytes again, see proposal.c
 *	since version 2 of the rules, with zeros at the end left out: flags (1 asks, 2 ephemeral), waited_ms, beat_scan as bytes
 *
 * A later version may append fields. This version skips them. */
#include "batch.h"

#include "core/base/chain.h"

void session_id_pack(struct pack *pack, struct session_id *id)
{
	PACK(pack, id->mount);
	PACK(pack, id->ordinal);
}

void card_pack(struct pack *pack, struct host_card *card)
{
	pack_string(pack, card->name, sizeof(card->name));
	PACK(pack, card->id);
	PACK(pack, card->boot);
	PACK(pack, card->ttl_ms);
}

void checkpoint_ref_pack(struct pack *pack, struct checkpoint_ref *mark)
{
	PACK(pack, mark->revision);
	PACK(pack, mark->count);
	PACK(pack, mark->seq);
	PACK(pack, mark->size);
	PACK(pack, mark->hash);
	PACK(pack, mark->part_size);
}

void report_pack(struct pack *pack, struct report *report)
{
	PACK(pack, report->rules);
	PACK_UP_TO(pack, report->sent_ns, CLOCK_MAX);
	PACK_UP_TO(pack, report->time_ns, CLOCK_MAX);
	PACK_UP_TO(pack, report->wall_ms, WALL_MAX);
	PACK(pack, report->applied);
	PACK(pack, report->history);
	PACK(pack, report->seq);
	PACK(pack, report->h);
	PACK(pack, report->settled);
	PACK(pack, report->checkpoint);
}

/* Encodes or decodes the fields that version 2 of the rules added. Trailing fields that are zero are left out. */
static void tail_pack(struct pack *pack, struct batch *batch)
{
	unsigned flags = batch->asks + 2U * batch->ephemeral;

	if (flags || batch->waited_ms || batch->beat_scan.len || pack_has_more(pack))
		PACK_UP_TO(pack, flags, 3);
	batch->asks = flags & 1;
	batch->ephemeral = flags & 2;
	if (batch->waited_ms || batch->beat_scan.len || pack_has_more(pack))
		PACK_UP_TO(pack, batch->waited_ms, UINT32_MAX);
	if (batch->beat_scan.len || pack_has_more(pack))
		pack_bytes(pack, &batch->beat_scan);
}

void batch_pack(struct pack *pack, struct batch *batch)
{
	PACK_UP_TO(pack, batch->kind, BATCH_STORED);
	session_id_pack(pack, &batch->sender);
	report_pack(pack, &batch->report);
	if (batch->kind == BATCH_JOIN) {
		card_pack(pack, &batch->card);
		PACK(pack, batch->epoch);
	}
	if (batch->kind == BATCH_GONE)
		session_id_pack(pack, &batch->gone);
	if (batch->kind == BATCH_STORED)
		checkpoint_ref_pack(pack, &batch->stored);
	pack_bytes(pack, &batch->pins);
	pack_bytes(pack, &batch->proposals);
	tail_pack(pack, batch);
}

void batch_stamp(struct text *bytes, struct now now)
{
	struct pack pack = pack_reader((struct bytes){bytes->data, bytes->len});
	struct batch batch = {0};
	struct text tail = {0};

	batch_pack(&pack, &batch);
	const int64_t boot_ms = (int64_t)((now.boot_ns - batch.report.sent_ns) / 1000000);
	const int64_t wall_ms = now.wall_ms - batch.report.wall_ms;
	const int64_t waited_ms = boot_ms < wall_ms ? boot_ms : wall_ms;

	if (pack.bad || waited_ms <= 0 || waited_ms > UINT32_MAX)
		return;
	batch.waited_ms = (uint32_t)waited_ms;
	tail_pack(&(struct pack){.out = &tail}, &batch);
	if (!tail.failed) {
		bytes->len = (size_t)(batch.proposals.data + batch.proposals.len - bytes->data);
		text_add(bytes, tail.data, tail.len);
	}
	text_finish(&tail);
}

uint64_t hash_bits(const char *hex)
{
	uint64_t bits = 0;

	for (int i = 0; i < 16 && hex[i]; i++)
		bits = bits << 4 | ((hex[i] & 15) + (hex[i] > '9' ? 9U : 0));
	return bits;
}

uint64_t hash_of(struct bytes bytes)
{
	static const char no_key[CHAIN_KEY];
	char hex[CHAIN_HEX + 1];

	chain_sum(no_key, bytes.data, bytes.len, hex);
	return hash_bits(hex);
}

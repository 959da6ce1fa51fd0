/* Fuzzes a cluster's log from its beginning. The input is the distance between checkpoints, and then batches, each
 * preceded by its length (nest.h). A batch must read the same after it is encoded again, and two state machines must agree
 * on all its results (twins.h). */
#include "fuzz.h"
#include "twins.h"

static void proposal_check(struct bytes bytes)
{
	struct text once = {0}, twice = {0};
	struct proposal first, second;
	struct proposal_room rooms[2];

	if (!proposal_read(bytes, 1, UINT32_MAX, &first, &rooms[0]))
		return;
	proposal_write(&first, &once);
	CHECK(proposal_read((struct bytes){once.data, once.len}, 1, event_rules(&first.event),
		&second, &rooms[1]));
	CHECK(proposal_read((struct bytes){once.data, once.len}, 1, RULES, &second, &rooms[1]));
	CHECK(first.ticket == second.ticket && first.event.kind == second.event.kind);
	proposal_write(&second, &twice);
	fuzz_same(&once, &twice);
	text_finish(&once);
	text_finish(&twice);
}

static void batch_check(struct bytes bytes)
{
	struct pack pack = pack_reader(bytes);
	struct text once = {0}, twice = {0};
	struct batch first = {0}, second = {0};

	batch_pack(&pack, &first);
	if (pack.bad)
		return;
	batch_pack(&(struct pack){.out = &once}, &first);
	pack = pack_reader((struct bytes){once.data, once.len});
	batch_pack(&pack, &second);
	CHECK(!pack.bad && pack.at == pack.end);
	CHECK(first.asks == second.asks && first.ephemeral == second.ephemeral &&
		first.waited_ms == second.waited_ms && first.beat_scan.len == second.beat_scan.len);
	batch_pack(&(struct pack){.out = &twice}, &second);
	fuzz_same(&once, &twice);
	for (pack = pack_reader(first.proposals); pack_has_more(&pack);) {
		pack_bytes(&pack, &bytes);
		proposal_check(bytes);
	}
	text_finish(&once);
	text_finish(&twice);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct text text = {0};
	struct twins twins;

	nest_expand(data, size, &text);
	struct pb input = {text.data, text.len};

	twins_init(&twins, &input);
	for (struct pb rest = input; rest.len;) {
		const struct pb batch = nest_take(&rest);

		batch_check((struct bytes){batch.data, batch.len});
		free((void *)batch.data);
	}
	twins_run(&twins, input);
	twins_finish(&twins);
	text_finish(&text);
	return 0;
}

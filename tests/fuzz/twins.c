/* See twins.h. */
#include "twins.h"

#include "core/state/node.h"
#include "fuzz.h"

#define OFFSET_MAX (1 << 17) /* a larger file only takes time */
#define REVISION 1000        /* of a loaded checkpoint */

struct checkpoint {
	uint64_t count;
	struct text bytes;
};

const char *__asan_default_options(void);

/* A machine that cannot have a huge file starves, as it does on a host. */
const char *__asan_default_options(void)
{
	return "allocator_may_return_null=1";
}

static struct bytes bytes_of(const struct text *text)
{
	return (struct bytes){text->len ? text->data : "", text->len};
}

/* Every line can be read again. */
static void line_note(void *said, struct bytes line, const struct chain_head *head)
{
	struct scan scan = {.at = line.data, .end = line.data + line.len - 1};
	struct record record = record_new(RECORD_KINDS, 0);

	(void)head;
	fuzz_tell("  %.*s", (int)line.len - 1, line.data);
	CHECK(memchr(line.data, '\n', line.len) == scan.end);
	CHECK(record_read(&scan, &record, NULL, NULL) == OK && scan.at == scan.end);
	text_add(said, line.data, line.len);
}

static void outcome_note(void *said, const struct session *session, const struct outcome *outcome)
{
	const uint64_t all[] = {
		session->number, outcome->ticket, outcome->count, outcome->err, outcome->value};

	text_add(said, (const char *)&all, sizeof(all));
}

static struct machine *machine_renew(struct twins *twins, int which)
{
	struct machine *machine = machine_create();

	CHECK(machine);
	machine->checkpoint_work = twins->work;
	machine->listener = (struct machine_listener){
		.line = line_note, .outcome = outcome_note, .context = &twins->said[which]};
	machine_destroy(twins->machines[which]);
	return twins->machines[which] = machine;
}

void twins_init(struct twins *twins, struct pb *input)
{
	*twins = (struct twins){0};
	varint_read(input, &twins->work);
	twins->work %= 1 << 23;
	machine_renew(twins, 0);
	machine_renew(twins, 1);
}

void twins_finish(struct twins *twins)
{
	for (int i = 0; i < 2; i++) {
		machine_destroy(twins->machines[i]);
		text_finish(&twins->said[i]);
	}
	for (size_t i = 0; i < twins->checkpoints.count; i++)
		text_finish(&twins->checkpoints.at[i].bytes);
	array_finish(&twins->checkpoints);
}

bool twins_load(struct twins *twins, struct bytes newest, struct bytes bases)
{
	twins->loaded = true;
	if (!machine_load(twins->machines[0], newest, bases))
		return false;
	CHECK(machine_load(twins->machines[1], newest, bases));
	for (int i = 0; i < 2; i++)
		twins->machines[i]->revision = twins->machines[i]->checkpoint.revision = REVISION;
	return true;
}

/* Collects the deltas that a checkpoint needs, as a host does. */
static void bases_write(const struct twins *twins, struct bytes delta, struct text *bases)
{
	const struct checkpoint *at = twins->checkpoints.at;
	size_t i = twins->checkpoints.count;
	uint64_t floor = 0;

	for (struct checkpoint_ref base; (base = delta_base(delta, &floor)).count;) {
		do
			CHECK(i > 0);
		while (at[--i].count != base.count);
		delta = bytes_of(&at[i].bytes);
		text_add(bases, delta.data, delta.len);
	}
}

static void saved_check(struct machine *machine, const struct text *expected)
{
	struct text saved = {0};

	machine_save(machine, &saved);
	fuzz_same(&saved, expected);
	text_finish(&saved);
}

/* What a checkpoint leaves out would show in later lines, but the contents of files would not. */
static void contents_check(const struct engine *engine, const struct engine *twin)
{
	for (const struct node *node = NULL;
		(node = node_after(engine, node ? node->number : 0));) {
		const struct node *other = node_find(twin, node->number);

		CHECK(other && other->size == node->size);
		CHECK(!node->size || memcmp(other->contents, node->contents, node->size) == 0);
	}
}

static void checkpoint_check(struct twins *twins, bool whole)
{
	struct checkpoint checkpoint = {.count = twins->machines[0]->count};
	struct text bases = {0};

	machine_save(twins->machines[0], &checkpoint.bytes);
	const struct bytes bytes = bytes_of(&checkpoint.bytes);

	fuzz_tell("a checkpoint of %zu bytes", bytes.len);
	array_add(&twins->checkpoints, checkpoint);
	saved_check(twins->machines[1], &checkpoint.bytes);
	if (twins->loaded && (!whole || delta_base(bytes, &(uint64_t){0}).count))
		return;
	bases_write(twins, bytes, &bases);
	CHECK(machine_load(machine_renew(twins, 1), bytes, bytes_of(&bases)));
	saved_check(twins->machines[1], &checkpoint.bytes);
	contents_check(twins->machines[0]->engine, twins->machines[1]->engine);
	text_finish(&bases);
}

/* Writes a BATCH_STORED anew, for the last checkpoint. No fuzzer could guess its size. One with the count 0 stays stale. */
static void stored_write(const struct twins *twins, struct batch *batch, struct text *out)
{
	const size_t count = twins->checkpoints.count;

	if (count && batch->stored.count) {
		const struct checkpoint *last = &twins->checkpoints.at[count - 1];

		batch->stored.count = last->count;
		batch->stored.size = last->bytes.len;
	}
	batch_pack(&(struct pack){.out = out}, batch);
}

static bool is_slow(const struct batch *batch)
{
	struct proposal proposal;
	struct proposal_room room;
	struct bytes bytes = {0};

	for (struct pack pack = pack_reader(batch->proposals); pack_has_more(&pack);) {
		pack_bytes(&pack, &bytes);
		if (proposal_read(bytes, 1, UINT32_MAX, &proposal, &room) &&
			proposal.offset > OFFSET_MAX && proposal.offset <= NODE_SIZE_MAX)
			return true;
	}
	return false;
}

/* Returns false if the input ends here. */
static bool batch_check(struct twins *twins, struct bytes bytes)
{
	const struct machine *first = twins->machines[0];
	const int64_t revision = first->revision + 1;
	struct pack pack = pack_reader(bytes);
	struct text stored = {0};
	struct batch batch = {0};

	batch_pack(&pack, &batch);
	fuzz_tell("a batch of kind %d%s", batch.kind, pack.bad ? ", invalid" : "");
	if (is_slow(&batch))
		return false;
	if (!pack.bad && batch.kind == BATCH_STORED)
		stored_write(twins, &batch, &stored);
	for (int i = 0; i < 2; i++) {
		const struct bytes applied = stored.len ? bytes_of(&stored) : bytes;

		twins->said[i].len = 0;
		machine_apply(twins->machines[i], applied, hash_of(applied), revision, &batch);
	}
	text_finish(&stored);
	if (first->starved || twins->machines[1]->starved)
		return false;
	CHECK(!pack.bad || twins->said[0].len == 0);
	fuzz_same(&twins->said[0], &twins->said[1]);
	if (first->checkpoint.count == first->count)
		checkpoint_check(twins, false);
	return true;
}

void twins_run(struct twins *twins, struct pb input)
{
	bool going = true;

	while (going && input.len) {
		const struct pb batch = nest_take(&input);

		going = batch_check(twins, (struct bytes){batch.data, batch.len});
		free((void *)batch.data);
	}
	if (!going || !twins->machines[0]->count)
		return;
	for (int i = 0; i < 2; i++)
		checkpoint_set(twins->machines[i], twins->loaded);
	checkpoint_check(twins, twins->loaded);
}

/* Fuzzes the loading of a cluster's state from etcd. The input is the distance between checkpoints, a chain of deltas with
 * the newest first, and then batches. The chain, each delta and each batch are preceded by their length (nest.h). Under
 * version 1 of the rules, a checkpoint is a chain of one delta. A state that loads must also apply batches, save and load
 * again (twins.h). */
#include "fuzz.h"
#include "twins.h"

/* Appends a delta, with the true size of its base. A base without a size of parts stays as it is. */
static void delta_add(struct text *out, struct pb delta, size_t base_size)
{
	struct pack in = pack_reader((struct bytes){delta.data, delta.len});
	struct pack pack = {.out = out};
	struct checkpoint_ref base = {0};

	pack_number(&in, 0, 0);
	const uint64_t floor = pack_number(&in, 0, UINT64_MAX);

	checkpoint_ref_pack(&in, &base);
	if (in.bad || !base_size || !base.part_size) {
		text_add(out, delta.data, delta.len);
		return;
	}
	base.size = base_size;
	pack_number(&pack, 0, 0);
	pack_number(&pack, floor, UINT64_MAX);
	checkpoint_ref_pack(&pack, &base);
	text_add(out, in.at, (size_t)(in.end - in.at));
}

/* Writes the first delta of a chain to `newest`, and the others to `bases`. */
static void chain_write(struct pb chain, struct text *newest, struct text *bases)
{
	const struct pb delta = nest_take(&chain);
	struct text older = {0};

	if (chain.len)
		chain_write(chain, bases, &older);
	delta_add(newest, delta, bases->len);
	text_add(bases, older.data, older.len);
	text_finish(&older);
	free((void *)delta.data);
}

/* Frees the room to spare, so that the sanitizer sees a read past the end. */
static struct bytes bytes_exact(struct text *text)
{
	if (!text->len)
		return (struct bytes){"", 0};
	CHECK((text->data = realloc(text->data, text->room = text->len)));
	return (struct bytes){text->data, text->len};
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct text text = {0}, newest = {0}, bases = {0};
	struct twins twins;

	nest_expand(data, size, &text);
	struct pb input = {text.data, text.len};

	twins_init(&twins, &input);
	const struct pb chain = nest_take(&input);

	chain_write(chain, &newest, &bases);
	const bool loads = twins_load(&twins, bytes_exact(&newest), bytes_exact(&bases));

	fuzz_tell("%zu bytes with %zu of bases: %s", newest.len, bases.len,
		loads ? "loaded" : "refused");
	text_finish(&newest);
	text_finish(&bases);
	if (loads)
		twins_run(&twins, input);
	twins_finish(&twins);
	free((void *)chain.data);
	text_finish(&text);
	return 0;
}

/* Feeds damaged batches and checkpoints from a simulated run to fresh state machines. No input may crash a state machine.
 * Even after damaged batches, a state machine that loads a checkpoint must behave like the state machine that wrote it. */
#include <stdlib.h>

#include "fs/cluster/machine/machine.h"
#include "judge.h"
#include "store.h"

#define ROUNDS 4
#define SPAN 30 /* batches between two checkpoints */

static void line_drop(void *context, struct bytes line, const struct chain_head *head)
{
	(void)context, (void)head;
	tell("  %.*s", (int)line.len - 1, line.data);
}

static void outcome_drop(
	void *context, const struct session *session, const struct outcome *outcome)
{
	(void)context, (void)session, (void)outcome;
}

static struct machine *machine_new(void)
{
	struct machine *machine = machine_create();

	machine->listener = (struct machine_listener){.line = line_drop, .outcome = outcome_drop};
	machine->checkpoint_work = 20000;
	return machine;
}

/* Returns a copy with some wrong bytes. It has no room to spare, so that the sanitizer sees a read past its end. */
static struct bytes damaged(const char *data, size_t len, uint64_t wounds)
{
	const size_t kept = wounds && one_in(10) ? dice(len) : len;
	char *copy = memcpy(malloc(kept), data, kept);

	while (kept && wounds--) {
		const size_t at = dice(kept);

		switch (dice(5)) {
		case 0: copy[at] = (char)dice(256); break;
		case 1: copy[at] = (char)dice(20); break;
		case 2: copy[at] ^= (char)(1 << dice(8)); break;
		case 3: copy[at] = (char)('0' + dice(10)); break;
		default: memset(copy + at, 0xff, dice(10) % (kept - at)); break;
		}
	}
	return (struct bytes){copy, kept};
}

/* The first machine has seen all batches. The second is from its last checkpoint, and the others from damaged copies. */
static struct machine *machines[8];

/* The stored deltas of the first machine, the oldest first. */
static ARRAY(struct text) deltas;

/* Returns a machine from the checkpoint of another, or NULL if that is refused. */
static struct machine *machine_copy(
	const struct text *saved, const struct text *bases, uint64_t wounds)
{
	const bool in_bases = bases->len && one_in(2);
	const struct bytes bytes = damaged(saved->data, saved->len, in_bases ? 0 : wounds);
	const struct bytes rest =
		damaged(bases->len ? bases->data : "", bases->len, in_bases ? wounds : 0);
	struct machine *machine = machine_new();

	if (!machine_load(machine, bytes, rest)) {
		machine_destroy(machine);
		machine = NULL;
	}
	free((void *)bytes.data);
	free((void *)rest.data);
	return machine;
}

static void bases_write(const struct text *saved, struct text *bases)
{
	uint64_t floor = 0;

	for (size_t i = deltas.count;
		delta_base((struct bytes){saved->data, saved->len}, &floor).count;) {
		saved = &deltas.at[--i];
		text_add(bases, saved->data, saved->len);
	}
}

static void twin_check(void)
{
	struct text saved = {0}, twin = {0};

	state_write(machines[0]->engine, &saved);
	machine_save(machines[0], &saved);
	state_write(machines[1]->engine, &twin);
	machine_save(machines[1], &twin);
	for (size_t at = 0; at < saved.len; at++) {
		const int shown = at < 200 ? (int)at : 200;

		must(at < twin.len && saved.data[at] == twin.data[at],
			"a machine from a checkpoint differs at byte %zu, after %.*s", at, shown,
			saved.data + at - shown);
	}
	text_finish(&saved);
	text_finish(&twin);
}

/* Most checkpoints count as stored. */
static void machines_store(struct text *saved)
{
	const struct checkpoint_ref mark = {.count = machines[0]->count, .size = saved->len};

	if (!rules_of(machines[0])->deltas || one_in(4)) {
		text_finish(saved);
		return;
	}
	array_add(&deltas, *saved);
	for (size_t i = 0; i < COUNT(machines); i++)
		if (machines[i])
			series_store(machines[i], &mark);
}

static void machines_renew(void)
{
	struct text saved = {0}, bases = {0};

	for (size_t i = 0; i < COUNT(machines); i++)
		if (machines[i])
			checkpoint_set(machines[i], false);
	twin_check();
	machine_save(machines[0], &saved);
	bases_write(&saved, &bases);
	for (size_t i = 1; i < COUNT(machines); i++) {
		if (i > 1 && machines[i] && !machines[i]->starved) {
			struct text unused = {0};

			machine_save(machines[i], &unused);
			text_finish(&unused);
		}
		machine_destroy(machines[i]);
		machines[i] = machine_copy(&saved, &bases, i / 2);
	}
	must(machines[1], "a checkpoint cannot be loaded");
	text_finish(&bases);
	machines_store(&saved);
}

/* The schedule's own deltas are not those of these machines. */
static bool is_report(struct bytes bytes)
{
	struct pack pack = pack_reader(bytes);

	return pack_number(&pack, 0, UINT64_MAX) == BATCH_STORED;
}

static void round_run(void)
{
	machines[0] = machine_new();
	machines[1] = machine_new();
	for (const struct put *put = NULL;
		(put = store_change(BATCHES_KEY, put ? put->revision + 1 : 1));) {
		const struct bytes bytes =
			damaged(put->value, put->len, put->version > SPAN ? dice(3) : 0);
		struct batch batch;

		for (size_t i = 0; i < COUNT(machines); i++)
			if (machines[i] && !machines[i]->starved && !is_report(bytes))
				machine_apply(
					machines[i], bytes, hash_of(bytes), put->revision, &batch);
		free((void *)bytes.data);
		if (machines[0]->starved) /* the limits were lost, and a file is huge */
			break;
		if (put->version % SPAN == 0)
			machines_renew();
	}
	for (size_t i = 0; i < COUNT(machines); i++) {
		machine_destroy(machines[i]);
		machines[i] = NULL;
	}
	for (size_t i = 0; i < deltas.count; i++)
		text_finish(&deltas.at[i]);
	array_finish(&deltas);
}

void damage_run(uint64_t seed)
{
	static struct heap heap;

	schedule_run(seed);
	list_init(&heap.blocks);
	world.heap = &heap;
	for (int i = 0; i < ROUNDS; i++)
		round_run();
	must(list_empty(&heap.blocks), "a machine has leaked memory");
}

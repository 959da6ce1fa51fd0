/* Writes seeds for the fuzzers batches.c and checkpoint.c. Linked into a program that runs a cluster's state machines, it
 * records the first input that each machine loads and applies. The seeds go to batches/ and checkpoint/ in the working
 * directory. */
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "fs/cluster/machine/machine.h"
#include "nest.h"

#define SEED_BYTES 8192 /* the longest input of the fuzzers */
#define SEEDS 64        /* that grow at a time */

bool __real_machine_load(struct machine *machine, struct bytes bytes, struct bytes bases);
bool __wrap_machine_load(struct machine *machine, struct bytes bytes, struct bytes bases);
struct session *__real_machine_apply(struct machine *machine, struct bytes bytes, uint64_t hash,
	int64_t revision, struct batch *batch);
struct session *__wrap_machine_apply(struct machine *machine, struct bytes bytes, uint64_t hash,
	int64_t revision, struct batch *batch);
void __real_pack_bytes(struct pack *pack, struct bytes *bytes);
void __wrap_pack_bytes(struct pack *pack, struct bytes *bytes);

/* The simulator counts allocations and lets them fail, so there are none here. */
static struct seed {
	const struct machine *machine;
	uint64_t count; /* the machine's, after what the seed has */
	char path[64], data[SEED_BYTES];
	size_t len; /* above SEED_BYTES: it is full */
} seeds[SEEDS];

/* The input that a machine is reading, and where it has found lengths in it. */
static struct nesting {
	struct bytes bytes;
	const char *ends[SEED_BYTES]; /* of the bytes whose length begins here */
} inputs[2];

void __wrap_pack_bytes(struct pack *pack, struct bytes *bytes)
{
	const uintptr_t at = (uintptr_t)pack->at;

	__real_pack_bytes(pack, bytes);
	for (struct nesting *input = inputs; input < inputs + 2; input++) {
		const size_t offset = at - (uintptr_t)input->bytes.data;

		if (!pack->out && !pack->bad && bytes->len && offset < input->bytes.len &&
			offset < SEED_BYTES)
			input->ends[offset] = pack->at;
	}
}

static void seed_add(struct seed *seed, const char *data, size_t len)
{
	if (seed->len + len <= SEED_BYTES)
		memcpy(seed->data + seed->len, data, len);
	seed->len += len;
}

static void nest_add(
	struct seed *seed, const struct nesting *input, const char *at, const char *end)
{
	seed_add(seed, NEST_OPEN, 2);
	while (at < end && seed->len <= SEED_BYTES) {
		const size_t offset = (size_t)(at - input->bytes.data);
		const char *inner = offset < SEED_BYTES ? input->ends[offset] : NULL;

		if (!inner) {
			seed_add(seed, at++, 1);
			continue;
		}
		while (*at++ & 0x80)
			continue;
		nest_add(seed, input, at, inner);
		at = inner;
	}
	seed_add(seed, NEST_CLOSE, 2);
}

static struct seed *seed_begin(const struct machine *machine, const char *target)
{
	static unsigned begun;
	struct seed *seed = &seeds[begun++ % SEEDS];

	*seed = (struct seed){.machine = machine, .count = machine->count};
	snprintf(seed->path, sizeof(seed->path), "%s/%d-%u", target, getpid(), begun);
	return seed;
}

/* A host learns the distance between checkpoints only after it has loaded one. */
static void seed_write(const struct seed *seed)
{
	char work[10];
	const size_t len = varint_write(work, seed->machine->checkpoint_work);
	const int fd = len + seed->len <= SEED_BYTES
		? open(seed->path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644)
		: -1;

	if (fd < 0)
		return;
	if (write(fd, work, len) < 0 || write(fd, seed->data, seed->len) < 0)
		perror(seed->path);
	close(fd);
}

bool __wrap_machine_load(struct machine *machine, struct bytes bytes, struct bytes bases)
{
	uint64_t floor = 0;

	inputs[0] = (struct nesting){.bytes = bytes};
	inputs[1] = (struct nesting){.bytes = bases};
	if (!__real_machine_load(machine, bytes, bases))
		return false;
	struct seed *seed = seed_begin(machine, "checkpoint");

	seed_add(seed, NEST_OPEN, 2);
	nest_add(seed, &inputs[0], bytes.data, bytes.data + bytes.len);
	for (struct checkpoint_ref base; (base = delta_base(bytes, &floor)).count;
		bases.data += base.size) {
		bytes = (struct bytes){bases.data, base.size};
		nest_add(seed, &inputs[1], bytes.data, bytes.data + bytes.len);
	}
	seed_add(seed, NEST_CLOSE, 2);
	return true;
}

struct session *__wrap_machine_apply(struct machine *machine, struct bytes bytes, uint64_t hash,
	int64_t revision, struct batch *batch)
{
	struct seed *seed = machine->count ? NULL : seed_begin(machine, "batches");

	for (size_t i = 0; !seed && i < SEEDS; i++)
		if (seeds[i].machine == machine && seeds[i].count == machine->count)
			seed = &seeds[i];
	if (!seed || seed->len > SEED_BYTES)
		return __real_machine_apply(machine, bytes, hash, revision, batch);
	inputs[0] = (struct nesting){.bytes = bytes};
	struct session *sender = __real_machine_apply(machine, bytes, hash, revision, batch);

	seed->count++;
	nest_add(seed, &inputs[0], bytes.data, bytes.data + bytes.len);
	seed_write(seed);
	return sender;
}

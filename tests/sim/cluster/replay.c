/* Replays the logs in old-logs/, which an earlier release has recorded. The machine must compute what that release did.
 * See README.md.
 *
 * The input is a series of records in the encoding of pack.h:
 *
 *	a new log   0, its name, machine::key, machine::checkpoint_work, and the revision at which it begins
 *	a batch     its revision, its bytes, 14 bits of replica::digest, and the hash of the checkpoint that is due or 0 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "fs/cluster/machine/machine.h"
#include "world.h"

#define DIGEST_FACTOR 0x9e3779b97f4a7c15
#define DIGEST_SHIFT 50

struct replica {
	struct machine *machine;
	uint64_t digest; /* of all lines and outcomes so far */
};

struct saved {
	uint64_t count;
	struct text bytes;
};

/* `running` applies the whole log. `reloaded` begins anew from each checkpoint. */
static struct replica running, reloaded;
static ARRAY(struct saved) checkpoints;
static char log_name[64];

#define must_match(condition, what)                                                                \
	must(condition, "batch %" PRIu64 " of \"%s\" gives %s", running.machine->count, log_name,  \
		what)

static void digest_add(struct replica *replica, uint64_t number)
{
	replica->digest = (replica->digest ^ number) * DIGEST_FACTOR + 1;
}

static void line_take(void *replica, struct bytes line, const struct chain_head *head)
{
	(void)head;
	if (replica == &running)
		tell("  %.*s", (int)line.len - 1, line.data);
	digest_add(replica, hash_of(line));
}

static void outcome_take(
	void *replica, const struct session *session, const struct outcome *outcome)
{
	(void)session;
	digest_add(replica, outcome->ticket);
	digest_add(replica, outcome->err);
	digest_add(replica, outcome->value);
}

static void replica_renew(struct replica *replica)
{
	machine_destroy(replica->machine);
	replica->machine = machine_create();
	replica->machine->listener = (struct machine_listener){
		.line = line_take, .outcome = outcome_take, .context = replica};
}

static void constants_copy(struct machine *to, const struct machine *from)
{
	memcpy(to->key, from->key, CHAIN_KEY);
	to->checkpoint_work = from->checkpoint_work;
	to->checkpoint.revision = from->checkpoint.revision;
}

static void log_begin(struct pack *pack)
{
	struct bytes key = {0};

	replica_renew(&running);
	replica_renew(&reloaded);
	running.digest = reloaded.digest = 0;
	while (checkpoints.count)
		text_finish(&checkpoints.at[--checkpoints.count].bytes);
	pack_string(pack, log_name, sizeof(log_name));
	pack_bytes(pack, &key);
	must(key.len == CHAIN_KEY, "the input is invalid");
	memcpy(running.machine->key, key.data, CHAIN_KEY);
	PACK(pack, running.machine->checkpoint_work);
	PACK(pack, running.machine->checkpoint.revision);
	constants_copy(reloaded.machine, running.machine);
	tell("the log \"%s\"", log_name);
}

static struct bytes checkpoint_find(uint64_t count)
{
	array_each(saved, &checkpoints)
		if (saved->count == count)
			return (struct bytes){saved->bytes.data, saved->bytes.len};
	must_match(false, "a delta without a base");
	return (struct bytes){0};
}

static void checkpoint_reload(uint64_t count)
{
	const struct bytes newest = checkpoint_find(count);
	struct text bases = {0};
	uint64_t floor = 0;

	for (struct bytes delta = newest;
		is_delta(delta) && (count = delta_base(delta, &floor).count);) {
		delta = checkpoint_find(count);
		text_add(&bases, delta.data, delta.len);
	}
	replica_renew(&reloaded);
	must_match(machine_load(reloaded.machine, newest, (struct bytes){bases.data, bases.len}),
		"a checkpoint that does not load");
	constants_copy(reloaded.machine, running.machine);
	text_finish(&bases);
}

/* Applies a batch, and returns the checkpoint that it makes due. That is empty if none is due. */
static struct text replica_apply(struct replica *replica, struct bytes bytes, int64_t revision)
{
	struct machine *machine = replica->machine;
	struct text checkpoint = {0};
	struct batch batch;

	machine_apply(machine, bytes, hash_of(bytes), revision, &batch);
	if (machine->checkpoint.count == machine->count)
		machine_save(machine, &checkpoint);
	return checkpoint;
}

static uint64_t hash_or_0(const struct text *text)
{
	return text->len ? hash_of((struct bytes){text->data, text->len}) : 0;
}

/* Returns true if the batch has made a checkpoint due. */
static bool batch_replay(struct pack *pack, int64_t revision)
{
	struct bytes bytes = {0};

	pack_bytes(pack, &bytes);
	const uint64_t digest = pack_number(pack, 0, UINT64_MAX);
	const uint64_t hash = pack_number(pack, 0, UINT64_MAX);

	must(running.machine && !pack->bad, "the input is invalid");
	tell("batch %" PRIu64, running.machine->count + 1);
	const struct text checkpoint = replica_apply(&running, bytes, revision);

	must_match(running.digest >> DIGEST_SHIFT == digest, "other lines or outcomes");
	must_match(hash_or_0(&checkpoint) == hash, "another checkpoint");
	struct text again = replica_apply(&reloaded, bytes, revision);

	must_match(reloaded.digest == running.digest && hash_or_0(&again) == hash,
		"other bytes after a load");
	text_finish(&again);
	if (hash) {
		const struct saved saved = {running.machine->count, checkpoint};

		array_add(&checkpoints, saved);
		checkpoint_reload(saved.count);
	}
	return hash != 0;
}

void replay_run(void)
{
	static struct text input;
	uint64_t logs = 0, loads = 0, batches[RULES + 1] = {0};
	char block[BUFSIZ];

	for (size_t len; (len = fread(block, 1, sizeof(block), stdin)) > 0;)
		text_add(&input, block, len);
	struct pack pack = pack_reader((struct bytes){input.data, input.len});

	while (pack_has_more(&pack)) {
		const int64_t revision = (int64_t)pack_number(&pack, 0, INT64_MAX);

		if (revision) {
			loads += batch_replay(&pack, revision);
			batches[rules_version(running.machine)]++;
		} else {
			log_begin(&pack);
			logs++;
		}
	}
	must(!pack.bad, "the input is invalid");
	printf("%" PRIu64 " logs with %" PRIu64 " checkpoints\n", logs, loads);
	for (uint32_t rules = 1; rules <= RULES; rules++) {
		printf("rules %u: %" PRIu64 " batches\n", rules, batches[rules]);
		must(batches[rules] || rules >= RULES_LIVE, "no log has version %u", rules);
	}
}

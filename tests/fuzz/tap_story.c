/* Builds a cluster's log with events that the simulator lacks: imports, locks on byte ranges, and jobs in few batches.
 * tap.c turns that log into seeds for the fuzzers. */
#include <stdlib.h>

#include "core/state/node.h"
#include "fs/cluster/machine/machine.h"

#define WALL_MS 1769631312123
#define TERM                                                                                       \
	"\"owner\":\"ci\",\"uid\":0,\"ttl_ms\":60000,\"since\":\"2026-01-28T20:15:00.000Z\","      \
	"\"expires_at\":\"2026-01-28T20:16:00.000Z\"}"

static uint32_t rules; /* that the host knows */

static void line_drop(void *context, struct bytes line, const struct chain_head *head)
{
	(void)context, (void)line, (void)head;
}

static void outcome_check(
	void *context, const struct session *session, const struct outcome *outcome)
{
	(void)context, (void)session;
	if (outcome->err != OK)
		abort();
}

static struct machine *machine_new(void)
{
	struct machine *machine = machine_create();

	machine->checkpoint_work = 100000;
	machine->listener = (struct machine_listener){.line = line_drop, .outcome = outcome_check};
	return machine;
}

/* Applies a batch with this event. Without one it is the join. */
static void commit(struct machine *machine, const struct event *event)
{
	struct text proposal = {0}, proposals = {0}, bytes = {0};
	struct batch batch = {.kind = event ? BATCH_EVENTS : BATCH_JOIN,
		.sender = {1, 1},
		.report = {.rules = rules, .wall_ms = WALL_MS, .applied = machine->count},
		.card = {"a", 1, 1, 10000}};

	if (event) {
		proposal_write(
			&(struct proposal){.event = *event, .ticket = machine->count}, &proposal);
		pack_bytes(&(struct pack){.out = &proposals},
			&(struct bytes){proposal.data, proposal.len});
		batch.proposals = (struct bytes){proposals.data, proposals.len};
	}
	batch_pack(&(struct pack){.out = &bytes}, &batch);
	const struct bytes packed = {bytes.data, bytes.len};

	machine_apply(machine, packed, hash_of(packed), machine->revision + 1, &batch);
	text_finish(&proposal);
	text_finish(&proposals);
	text_finish(&bytes);
}

static void imports_commit(struct machine *machine)
{
	static const char *const lines[] = {"{\"event\":\"token-jump\",\"next_token\":100}",
		"{\"event\":\"import\",\"name\":\"a\",\"token\":7,\"slots\":2,\"slot\":1," TERM,
		"{\"event\":\"cooldown-import\",\"name\":\"b\",\"token\":8,\"every_ms\":"
		"60000," TERM,
		"{\"event\":\"freeze\",\"name\":\"c\"," TERM};

	for (size_t i = 0; i < sizeof(lines) / sizeof(*lines); i++)
		commit(machine,
			&(struct event){.kind = EVENT_IMPORT,
				.who = {.privileged = true, .owner = "root"},
				.line = lines[i],
				.line_len = strlen(lines[i])});
}

/* Locks or unlocks the bytes from `start` to `end` of the first file. */
static void range_commit(struct machine *machine, enum event_kind kind, enum mode mode,
	uint64_t owner, uint64_t start, uint64_t end)
{
	const struct spec spec = {.names = "run/f",
		.mode = mode,
		.slots = 1,
		.ttl_ms = TIME_NONE,
		.timeout_ms = TIME_NONE};

	commit(machine,
		&(struct event){.kind = kind,
			.who = {.process.pid = (int32_t)owner, .owner = "root"},
			.spec = &spec,
			.hold = HOLD_FCNTL,
			.locker = {.file = NODE_FIRST,
				.handle = owner + start,
				.owner = owner,
				.start = start,
				.tail = INT64_MAX - end}});
}

static void ranges_commit(struct machine *machine)
{
	const struct change file = {
		.type = NODE_FILE, .mode = 0644, .at = {.folder = NODE_RUN, .name = "f"}};

	commit(machine,
		&(struct event){.kind = EVENT_CHANGE,
			.who = {.privileged = true, .owner = "root"},
			.record = RECORD_CREATE,
			.change = &file});
	range_commit(machine, EVENT_ACQUIRE, MODE_SHARED, 1, 0, 50);
	range_commit(machine, EVENT_ACQUIRE, MODE_EXCLUSIVE, 1, 10, 20);
	range_commit(machine, EVENT_ACQUIRE, MODE_SHARED, 2, 30, 60);
	range_commit(machine, EVENT_UNLOCK, MODE_SHARED, 1, 5, 8);
	range_commit(machine, EVENT_ACQUIRE, MODE_EXCLUSIVE, 2, 15, 25);
}

/* The short log of a watched job, which fails and is forgotten. */
static void jobs_commit(struct machine *machine)
{
	static const char line[] =
		"{\"event\":\"watch\",\"name\":\"w\",\"uid\":5,\"overdue_ms\":9}";
	const struct actor who = {.privileged = true, .owner = "root"};
	struct settings settings;
	struct spec spec;

	settings_init(&settings);
	settings.limits.user[LIMIT_JOBS] = settings.limits.total[LIMIT_JOBS] = 2;
	lease_parse("a+b@ttl=1m,overdue=1h", 21, &spec);
	commit(machine, &(struct event){.kind = EVENT_SETTINGS, .settings = &settings});
	commit(machine,
		&(struct event){
			.kind = EVENT_IMPORT, .who = who, .line = line, .line_len = strlen(line)});
	commit(machine, &(struct event){.kind = EVENT_LEASE_TAKE, .who = who, .spec = &spec});
	commit(machine,
		&(struct event){.kind = EVENT_LEASE_REMOVE,
			.who = who,
			.spec = &spec,
			.outcome = OUTCOME_EXIT + 3});
	commit(machine, &(struct event){.kind = EVENT_FORGET, .who = who, .name = "b"});
}

/* A marked hold fails early, an import brings trouble, and root acknowledges it. */
static void trouble_commit(struct machine *machine)
{
	static const char line[] =
		"{\"event\":\"watch\",\"name\":\"w\",\"uid\":5,\"overdue_ms\":9,\"failures\":1,"
		"\"failed_ts\":\"2026-01-28T20:15:00.000Z\",\"due_ts\":\"2026-01-28T20:14:00."
		"000Z\"}";
	const struct actor who = {.privileged = true, .owner = "root"};
	const struct spec spec = {
		.names = "a", .slots = 1, .ttl_ms = TIME_NONE, .overdue_ms = 1000, .guard = true};
	const uint64_t id = claim_id(1, machine->count);

	commit(machine, &(struct event){.kind = EVENT_ACQUIRE, .who = who, .spec = &spec});
	commit(machine,
		&(struct event){.kind = EVENT_OUTCOME, .id = id, .outcome = OUTCOME_EXIT + 3});
	commit(machine,
		&(struct event){
			.kind = EVENT_IMPORT, .who = who, .line = line, .line_len = strlen(line)});
	commit(machine, &(struct event){.kind = EVENT_ACK, .who = who, .name = "w"});
	commit(machine, &(struct event){.kind = EVENT_FORGET, .who = who, .name = "a@uid=0"});
}

static void story_run(uint32_t version, void (*begin)(struct machine *machine))
{
	struct machine *machine = machine_new(), *later = machine_new();
	struct text saved = {0};

	rules = version;
	commit(machine, NULL);
	begin(machine);
	checkpoint_set(machine, true);
	machine_save(machine, &saved);
	if (!machine_load(later, (struct bytes){saved.data, saved.len}, (struct bytes){"", 0}))
		abort();
	range_commit(later, EVENT_UNLOCK, MODE_SHARED, 1, 1, 40);
	text_finish(&saved);
	machine_destroy(machine);
	machine_destroy(later);
}

int main(void)
{
	story_run(2, imports_commit);
	story_run(2, ranges_commit);
	story_run(5, jobs_commit);
	story_run(6, trouble_commit);
	return 0;
}

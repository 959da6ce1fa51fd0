/* Tests thousands of short-lived hosts, such as CI runners, that join and leave a cluster. The test feeds their batches
 * straight into one state machine, and prints the CPU time per host. */
#include <stdio.h>
#include <time.h>

#include "core/state/node.h"
#include "fs/cluster/machine/machine.h"
#include "tests/core/harness/check.h"

#define RUNNERS 10000
#define LASTING (1 << 30) /* the mount of the host that stays */

static struct machine *machine;

static void line_drop(void *context, struct bytes line, const struct chain_head *head)
{
	(void)context, (void)line, (void)head;
}

static void outcome_drop(
	void *context, const struct session *session, const struct outcome *outcome)
{
	(void)context, (void)session, (void)outcome;
}

static struct batch batch_of(enum batch_kind kind, uint64_t mount)
{
	const uint64_t ns = machine->now.mono_ns + MS;
	struct batch batch = {.kind = kind,
		.sender = {mount, 1},
		.card = {.id = mount, .boot = mount, .ttl_ms = 10000},
		.report = {.rules = RULES,
			.sent_ns = ns,
			.time_ns = ns,
			.wall_ms = 1700000000000 + (int64_t)(ns / MS),
			.applied = machine->count,
			.settled = machine->count}};

	snprintf(batch.card.name, sizeof(batch.card.name), "runner-%010u", (unsigned)mount);
	return batch;
}

/* Returns false if the batch is ignored. */
static bool commit(struct batch batch)
{
	struct text bytes = {0};
	bool counts;

	batch_pack(&(struct pack){.out = &bytes}, &batch);
	const struct bytes packed = {bytes.data, bytes.len};

	counts = machine_apply(
		machine, packed, hash_of(packed), (int64_t)machine->count + 1, &batch);
	text_finish(&bytes);
	return counts;
}

static void propose(struct batch batch, struct event event)
{
	struct text one = {0}, all = {0};

	proposal_write(&(struct proposal){.event = event, .ticket = machine->count}, &one);
	pack_bytes(&(struct pack){.out = &all}, &(struct bytes){one.data, one.len});
	batch.proposals = (struct bytes){all.data, all.len};
	CHECK(commit(batch));
	text_finish(&one);
	text_finish(&all);
}

static void file_change(struct batch batch, enum record_kind kind, uint64_t number)
{
	struct change change = {.type = NODE_FILE, .at.folder = NODE_RUN};

	snprintf(change.at.name, sizeof(change.at.name), "%u.pid", (unsigned)number);
	propose(batch, (struct event){.kind = EVENT_CHANGE, .record = kind, .change = &change});
}

static void cluster_found(void)
{
	machine_destroy(machine);
	machine = machine_create();
	machine->checkpoint_work = 1ULL << 50;
	machine->listener = (struct machine_listener){.line = line_drop, .outcome = outcome_drop};
	CHECK(commit(batch_of(BATCH_JOIN, LASTING)));
}

static void seconds_pass(int seconds)
{
	while (seconds-- > 0) {
		struct batch batch = batch_of(BATCH_EVENTS, LASTING);

		batch.report.time_ns = batch.report.sent_ns += 1000 * MS;
		batch.report.wall_ms += 1000;
		commit(batch);
	}
}

/* Makes a PID file and takes a lease. Each third runner crashes, and each fifth is a new boot of one disk. */
static void runner_run(uint64_t mount, bool ephemeral)
{
	struct batch join = batch_of(BATCH_JOIN, mount), gone;
	struct spec lease = {.slots = 1, .ttl_ms = 20};

	join.ephemeral = ephemeral;
	if (ephemeral && mount % 5 == 0)
		join.card = (struct host_card){"image", LASTING + 1, mount, 10000};
	CHECK(commit(join));
	file_change(batch_of(BATCH_EVENTS, mount), RECORD_CREATE, mount);
	snprintf(lease.names, sizeof(lease.names), "job-%u", (unsigned)mount);
	propose(batch_of(BATCH_EVENTS, mount),
		(struct event){.kind = EVENT_LEASE_TAKE, .spec = &lease});
	gone = batch_of(BATCH_GONE, LASTING);
	gone.gone = join.sender;
	commit(mount % 3 ? batch_of(BATCH_LEAVE, mount) : gone);
	commit(batch_of(BATCH_EVENTS, LASTING));
}

static void runners_run(uint64_t first, uint64_t last, bool ephemeral)
{
	const clock_t began = clock();

	for (uint64_t mount = first; mount <= last; mount++)
		runner_run(mount, ephemeral);
	printf("# runners %u to %u: %.0f us each, %zu sessions\n", (unsigned)first, (unsigned)last,
		1e6 * (double)(clock() - began) / CLOCKS_PER_SEC / (double)(last - first + 1),
		machine->sessions.count);
}

static size_t checkpoint_size(void)
{
	struct text bytes = {0};
	size_t len;

	checkpoint_set(machine, true);
	series_store(machine,
		&(struct checkpoint_ref){.count = machine->count}); /* it has the removals */
	checkpoint_set(machine, true);
	machine_save(machine, &bytes);
	len = bytes.len;
	printf("# a checkpoint has %zu bytes\n", len);
	text_finish(&bytes);
	return len;
}

static void runners_leave_nothing_behind(void)
{
	size_t early;

	cluster_found();
	runners_run(1, 100, true);
	seconds_pass(61);
	early = checkpoint_size();
	runners_run(101, RUNNERS - 100, true);
	runners_run(RUNNERS - 99, RUNNERS, true);
	CHECK(machine->sessions.count <= 3 * GONE_KEPT);
	CHECK(checkpoint_size() < early + TOMBSTONES * sizeof(struct tombstone));
	seconds_pass(61);
	CHECK(checkpoint_size() < early + early / 2);
	CHECK(!node_after(machine->engine, NODE_ROOTS));
}

static void a_file_keeps_its_host_until_it_is_removed(void)
{
	const struct node *first;

	cluster_found();
	runners_run(1, RUNNERS - 1000, false);
	runners_run(RUNNERS - 999, RUNNERS, false);
	checkpoint_size();
	first = node_after(machine->engine, NODE_ROOTS);
	CHECK(strcmp(session_numbered(machine, first->maker.host)->card.name,
		      "runner-0000000001") == 0);
	for (uint64_t mount = 1; mount <= RUNNERS; mount++)
		file_change(batch_of(BATCH_EVENTS, LASTING), RECORD_REMOVE, mount);
	runners_run(RUNNERS + 1, RUNNERS + 300, true);
	CHECK(machine->sessions.count <= 3 * GONE_KEPT);
}

/* All 300 have read the log before the first of them joins, and each leaves before the next lands. */
static void a_slow_join_counts_and_its_copy_never_does(void)
{
	static struct batch joins[300];
	const uint64_t count = sizeof(joins) / sizeof(joins[0]);

	cluster_found();
	runners_run(1, 100, true);
	for (uint64_t i = 0; i < count; i++)
		joins[i] = batch_of(BATCH_JOIN, RUNNERS + i);
	for (uint64_t i = 0; i < count; i++)
		CHECK(commit(joins[i]) && commit(batch_of(BATCH_LEAVE, RUNNERS + i)));
	for (uint64_t i = 0; i < count; i++)
		CHECK(!commit(joins[i]));
	runners_run(101, 101 + TOMBSTONES, true);
	for (uint64_t i = 0; i < count; i++)
		CHECK(!commit(joins[i]));
}

/* The host has left a file in its first mount. Its second mount is the only evidence against a copy from the first. */
static void runners_do_not_hide_a_clone(void)
{
	struct batch again;
	struct host_card clone;

	cluster_found();
	runner_run(RUNNERS, false);
	again = batch_of(BATCH_JOIN, RUNNERS);
	again.sender.mount++;
	CHECK(commit(again) && commit(batch_of(BATCH_LEAVE, RUNNERS + 1)));
	runners_run(1, 100, true);
	clone = again.card;
	clone.boot++;
	CHECK(boot_is_copy(machine, &clone, RUNNERS, 1));
}

/* They boot from one disk, and each sees the joins of the others before its second batch. */
static void clones_that_start_at_once_are_told_apart(void)
{
	const uint64_t count = 300;
	clock_t began = clock();

	cluster_found();
	for (uint64_t mount = 1; mount <= count; mount++) {
		struct batch join = batch_of(BATCH_JOIN, mount);

		join.card = (struct host_card){"image", LASTING + 1, mount, 10000};
		join.report.applied = 1;
		CHECK(commit(join));
	}
	for (uint64_t mount = 1; mount <= count; mount++)
		CHECK(commit(batch_of(BATCH_EVENTS, mount)));
	printf("# 300 clones part in %.0f ms\n", 1e3 * (double)(clock() - began) / CLOCKS_PER_SEC);
	sessions_each(session, machine)
		sessions_with(other, machine, BY_HOST, session->card.id)
			CHECK(other == session);
	began = clock();
	for (uint64_t i = 0; i < 1000; i++)
		commit(batch_of(BATCH_EVENTS, 1 + i % count));
	printf("# a batch among them takes %.0f us\n",
		1e3 * (double)(clock() - began) / CLOCKS_PER_SEC);
}

/* The second host never reports. */
static void only_so_many_removed_files_are_excused(void)
{
	struct room room;

	cluster_found();
	CHECK(commit(batch_of(BATCH_JOIN, 1)));
	propose(batch_of(BATCH_EVENTS, LASTING),
		(struct event){.kind = EVENT_SETTINGS,
			.settings = &(struct settings){.deadlock_ms = TIME_NONE,
				.max_file = UINT64_MAX,
				.limits = {.user = {[LIMIT_FILES] = 1, [LIMIT_SPACE] = 1 << 20},
					.total = {[LIMIT_FILES] = 1, [LIMIT_SPACE] = 1 << 20}}}});
	for (uint64_t i = 0; i < 3; i++) {
		file_change(batch_of(BATCH_EVENTS, LASTING), RECORD_CREATE, i);
		if (entry_next(node_find(machine->engine, NODE_RUN), ""))
			node_resize(machine->engine,
				entry_next(node_find(machine->engine, NODE_RUN), "")->node,
				600 << 20);
		file_change(batch_of(BATCH_EVENTS, LASTING), RECORD_REMOVE, i);
	}
	room = change_room(machine->engine, 0, LIMIT_FILES);
	CHECK(room.excused == 1 && room.share == 0);
	CHECK_EQUAL(machine->delete_pending.count, 2);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"runners leave nothing behind", runners_leave_nothing_behind},
		{"a file keeps its host until it is removed",
			a_file_keeps_its_host_until_it_is_removed},
		{"a slow join counts, and its copy never does",
			a_slow_join_counts_and_its_copy_never_does},
		{"runners do not hide a clone", runners_do_not_hide_a_clone},
		{"clones that start at once are told apart",
			clones_that_start_at_once_are_told_apart},
		{"only so many removed files are excused", only_so_many_removed_files_are_excused},
	};
	const int code = CHECK_RUN(cases);

	machine_destroy(machine);
	return code;
}

/* Tests rules 35 to 37 in fs/cluster/README.md: a checkpoint is stored as a series of deltas. Each stored checkpoint is
 * loaded again and checked. See story.h. */
#include <stdio.h>

#include "core/state/node.h"
#include "fs/cluster/host/host.h"
#include "story.h"

#define LARGE 200000 /* bytes of a file that stays as it is */

static struct checkpoint_ref newest(void)
{
	return store_pointer().newer;
}

static uint64_t created(const char *name)
{
	return succeeds(act_change(on(0), RECORD_CREATE, name))->answer.token;
}

static void written(int host, uint64_t file, uint64_t offset, size_t len)
{
	static char noise[LARGE + 256];
	struct request *write = act_append(on(host), file);

	for (size_t i = noise[0] ? sizeof(noise) : 0; i < sizeof(noise); i++)
		noise[i] = (char)(1 + dice(255));
	write->proposal.edit = EDIT_WRITE;
	write->proposal.offset = offset;
	write->proposal.data = (struct bytes){noise + dice(256), len};
	succeeds(write);
}

static void truncated(uint64_t file, uint64_t size)
{
	struct request *cut = act_append(on(0), file);

	cut->proposal.edit = EDIT_TRUNCATE;
	cut->proposal.offset = size;
	cut->proposal.data.len = 0;
	succeeds(cut);
}

static void contents_change(void)
{
	const uint64_t file = created("g");

	for (int i = 0; i < 150; i++) {
		if (one_in(4))
			truncated(file, dice(20000));
		else
			written((int)dice((uint64_t)HOSTS), file, dice(20000), 1 + dice(300));
	}
}

static void names_change(void)
{
	struct process *process = on(0);

	for (int i = 0; i < 1000; i++) {
		const struct request *request = act_in_run(process);

		await(TTL, request->done);
	}
}

/* The writer h0 is slow, and stores its delta when the next one is due already. */
static void a_delta_is_overtaken(uint64_t file)
{
	uint64_t count;

	checkpoints_pass(1);
	for (count = observer->checkpoint.count; observer->checkpoint.count == count;)
		beats(0, 1);
	net.hosts[0].mute = world.now + SECOND;
	count = observer->checkpoint.count;
	pass(50 * MS); /* the others confirm it */
	written(1, file, 0, LARGE);
	expect(observer->checkpoint.count > count);
	net.hosts[1].mute = world.now + 2 * SECOND;
	await(2 * SECOND, newest().count == count);
	pass(2 * SECOND);
	checkpoints_pass(2);
}

static void a_delta_has_what_changed(void)
{
	const uint64_t file = created("h");

	written(0, file, 0, LARGE);
	checkpoints_pass(2);
	written(0, file, LARGE, 100);
	checkpoints_pass(1);
	expect(newest().size < LARGE / 50);
	a_delta_is_overtaken(file);
	contents_change();
	names_change();
}

static void the_series_stays_short(void)
{
	const uint64_t hot = created("g"), work = hosts[0].config.checkpoint_work;
	const uint64_t live = LARGE + work / 4;

	written(0, created("h"), 0, LARGE);
	checkpoints_pass(2);
	for (int i = 0; i < 120; i++) {
		written(0, hot, 0, work / 4);
		pass(100 * MS);
		const struct checkpoint_ref mark = newest();

		expect(mark.size < LARGE / 4 * 3);
		expect(judge_stored(&mark) < 3 * live + 2 * work);
	}
	compaction_passes();
	expect(store.used < 7 * live + 8 * work);
}

/* A quiet cluster does little work between two deltas, but each has all records of jobs. Here the revisions of another
 * program make the deltas due. */
static void watches_do_not_lengthen_the_series(void)
{
	const uint64_t work = hosts[0].config.checkpoint_work, live = LARGE + work / 4;
	char spec[32];

	for (int i = 0; i < 200; i++) {
		sprintf(spec, "w%d@overdue=1h", i);
		act_release_with(holder(0, spec)->process, OUTCOME_EXIT);
	}
	pass(TTL); /* a writer that is still busy would skip the next delta */
	for (int i = 0; i < 40; i++) {
		store.revision += 100000;
		beats(0, 1);
		await(TTL, newest().count == observer->checkpoint.count);
		const struct checkpoint_ref mark = newest();

		expect(judge_stored(&mark) < 3 * live + 2 * work);
	}
}

static void the_floor_rises(void)
{
	the_series_stays_short();
	watches_do_not_lengthen_the_series();
}

static void parts_delete(uint64_t count)
{
	char from[64], to[64];

	sprintf(from, "lokt/sim/parts/%016llx.", (unsigned long long)count);
	sprintf(to, "lokt/sim/parts/%016llx/", (unsigned long long)count);
	store_apply(&(struct etcd_call){.kind = ETCD_TXN, .changes = {{.key = from, .end = to}}});
}

/* The first parts vanish while the others are on their way, as in a restore. */
static void a_delta_has_no_hole(uint64_t file)
{
	const uint64_t count = observer->checkpoint.count;
	int64_t revision = store.revision;

	written(0, file, 0, LARGE);
	expect(observer->checkpoint.count == count); /* growth puts it off */
	for (; observer->checkpoint.count == count; written(0, file, 0, LARGE))
		revision = store.revision;
	await(SECOND, store.revision > revision + 20);
	expect(newest().count < observer->checkpoint.count);
	parts_delete(observer->checkpoint.count);
	pass(SECOND);
	checkpoints_pass(2);
}

static void a_damaged_delta_is_no_base(void)
{
	struct checkpoint_ref mark;

	checkpoints_pass(1);
	a_delta_has_no_hole(created("h"));
	parts_delete(store.damaged = newest().count);
	host_strike(&hosts[2], BLOW_SERVER, 0);
	pass(SECOND);
	all_serve();
	checkpoints_pass(1);
	mark = newest();
	expect(judge_stored(&mark) > LARGE);
}

void (*const series_stories[])(void) = {
	a_delta_has_what_changed,
	the_floor_rises,
	a_damaged_delta_is_no_base,
	NULL,
};

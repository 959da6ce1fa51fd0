/* Tests rules 32 to 34 in fs/cluster/README.md: etcd refuses a large request, is unreachable, or is replaced by an
 * unrelated etcd. See story.h. */
#include "story.h"

static struct request *write_of(uint64_t file, size_t len)
{
	struct request *write = act_append(on(0), file);

	write->proposal.edit = EDIT_WRITE;
	write->proposal.data = noise(len);
	return write;
}

/* Only member 0 takes the batch, and it is slow. That copy races the empty batch for its serial number. */
static void a_refused_batch_may_land(uint64_t file, size_t len)
{
	struct request *first, *second;

	store.request_max = len * 3 / 2;
	store.request_more = 1 << 20;
	net.members[0].paused = world.now + 170 * MS;
	first = write_of(file, len);
	second = write_of(file, len);
	succeeds(first);
	succeeds(second);
	store.request_more = 0;
}

static void only_the_large_request_fails(void)
{
	const struct request *hold = holder(0, "a");
	const uint64_t file = file_create();
	struct request *before, *large, *after;

	for (size_t len = 60000; len > 500; len /= 3)
		a_refused_batch_may_land(file, len);
	store.request_max = 30000;
	before = write_of(file, 20000);
	large = write_of(file, 40000);
	after = write_of(file, 20000);
	succeeds(before);
	ends(large, ERR_TOO_BIG);
	succeeds(after);
	store.request_max = hosts[0].config.part_size - 1;
	for (const int64_t version = store_get(POINTER_KEY).version, end = store.revision + 1000;
		store_get(POINTER_KEY).version < version + 2; beats(0, 1))
		expect(store.revision < end);
	expect(!hold->lost);
}

static void a_pause_is_no_outage(void)
{
	net.hosts[0].deaf = world.now + 6 * SECOND + 50 * MS;
	ask(on(0), EVENT_TICK, NULL);
	pass(10 * MS);
	host_strike(&hosts[0], BLOW_PAUSE, 6 * SECOND);
	pass(6 * SECOND + 10 * MS);
	file_create();
}

static void a_host_that_is_cut_off_fails_at_once(void)
{
	struct request *change, *wait;

	a_pause_is_no_outage();
	net.hosts[0].cut = world.now + 2 * TTL;
	ends(act_change(on(0), RECORD_CREATE, "d"), ERR_LOG);
	pass(10 * MS);
	change = act_change(on(0), RECORD_CREATE, "d");
	wait = waiter(0, "a");
	expect(change->done && change->answer.err == ERR_LOG);
	succeeds(wait);
}

static void a_stranger_gets_no_cluster(void)
{
	net.members[0].strange = world.now + TTL;
	hosts[1].saved.cluster = 0;
	host_strike(&hosts[1], BLOW_MOUNT, 0);
	host_strike(&hosts[2], BLOW_MOUNT, 0);
	all_serve();
}

void (*const etcd_stories[])(void) = {
	only_the_large_request_fails,
	a_host_that_is_cut_off_fails_at_once,
	a_stranger_gets_no_cluster,
	NULL,
};

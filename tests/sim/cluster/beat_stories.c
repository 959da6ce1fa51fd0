/* Tests rules 38 to 41 in fs/cluster/README.md: the hosts that are not elders keep their sessions alive with beats. See
 * story.h. */
#include <stdlib.h>
#include <string.h>

#include "core/state/node.h"
#include "fs/cluster/machine/machine.h"
#include "story.h"

#define SOON (TTL + TTL / 10 + 200 * MS) /* from a host's last beat until its locks are free */

static int64_t beat_version(int host)
{
	return beat_of(session_of(&hosts[host])).version;
}

static uint64_t batches_of(int host)
{
	return session_of(&hosts[host])->serial;
}

/* Waits until the next beat of a host lands. */
static void beat_await(int host)
{
	const int64_t version = beat_version(host);

	await(TTL, beat_version(host) > version);
}

/* The new server cannot find the last batch of its predecessor, and has only the deadline to go by. */
static void a_new_server_inherits_the_beat(const struct request *hold)
{
	beat_await(4);
	pass(100 * MS);
	host_strike(&hosts[4], BLOW_SERVER, 7 * SECOND);
	checkpoints_pass(4);
	pass(2 * TTL);
	expect(!hold->lost && !host_said(&hosts[4], "restored"));
}

static void a_beat_counts_from_its_sending(void)
{
	const struct request *hold = holder(3, "b");
	struct request *wait = waiter(0, "b");

	beat_await(3);
	net.hosts[3].deaf = world.now + 7 * SECOND;
	beats(0, 1);
	beat_await(3);
	net.hosts[3].mute = world.now + 2 * TTL; /* its beats land after the end of its session */
	succeeds(wait);
	expect(hold->lost);
	pass(2 * TTL);
}

/* The elders may have a longer TTL, so their heartbeats do not bound the age of an idle host's state. */
static void a_beat_shows_that_the_state_is_new(void)
{
	for (int round = 0; round < 3; round++) {
		const uint64_t deadline_ns = hosts[4].membership.deadline_ns;

		await(TTL, hosts[4].membership.deadline_ns > deadline_ns);
		expect(cluster_figures(hosts[4].cluster).age_ms < 100);
	}
}

/* Returns how often the deadline of a host moves within a minute. */
static int signs_in_a_minute(int host)
{
	int count = 0;

	for (int second = 0; second < 60; second++) {
		const uint64_t deadline_ns = hosts[host].membership.deadline_ns;

		pass(SECOND);
		count += hosts[host].membership.deadline_ns > deadline_ns;
	}
	return count;
}

/* With a TTL of a minute, only a host that holds a lock is as quick as with 10 s. A waiter becomes one without a commit. */
static void a_holder_beats_often(void)
{
	hosts[4].config.card.ttl_ms = 6 * TTL / MS;
	host_strike(&hosts[4], BLOW_SERVER, 0);
	net.hosts[4].cut = world.now + 2 * TTL;
	pass(3 * TTL);
	all_serve();
	const struct request *hold = holder(0, "c");
	struct request *wait = waiter(4, "c");

	pass(TTL);
	expect(signs_in_a_minute(4) <= 4);
	act_release(hold->process);
	succeeds(wait);
	expect(signs_in_a_minute(4) >= 17);
	act_release(wait->process);
	pass(SECOND);
	expect(signs_in_a_minute(4) <= 4);
}

/* The lease of `guard --grace` outlasts its session, and its job still runs in the next one. */
static void a_job_with_a_lease_beats_often(void)
{
	struct request *lease = act_lease(on(4), "d@ttl=1h");

	strcat(lease->label->text, ":grace-0123456789");
	succeeds(lease);
	expect(signs_in_a_minute(4) >= 17);
	net.hosts[4].cut = world.now + 8 * TTL;
	pass(10 * TTL);
	all_serve();
	expect(signs_in_a_minute(4) >= 17);
}

static void a_beat_keeps_a_session(void)
{
	const struct request *hold;

	hosts_grow(5);
	hold = holder(4, "a");
	pass(TTL);
	judge_idle(5 * TTL);
	a_beat_shows_that_the_state_is_new();
	a_new_server_inherits_the_beat(hold);
	beats(4, 1);
	expect(beat_version(4) == 0);
	net.hosts[4].deaf = world.now + 3 * TTL;
	beats(0, 1);
	await(TTL, hold->lost);
	a_beat_counts_from_its_sending();
	a_holder_beats_often();
	a_job_with_a_lease_beats_often();
}

/* The beat lands just before the deadline, and in some rounds after the last read of an elder. */
static void an_unseen_beat_stops_the_end(void)
{
	for (int round = 0; round < 4; round++) {
		beats(4, 1);
		net.hosts[4].mute = world.now + TTL / 100 * 88;
		pass(TTL + SECOND);
	}
}

/* h1 hears of a beat only after the batch that has deleted it. The next beat has the same version. */
static void a_batch_overtakes_a_read(void)
{
	beats(4, 1);
	beat_await(4);
	net.hosts[1].slow = world.now + TTL / 3 - 10 * MS;
	pass(TTL / 3 - 50 * MS);
	beats(4, 1);
	beat_await(4);
	net.hosts[4].cut = world.now + 2 * TTL;
	pass(2 * TTL);
	all_serve();
}

static void the_eldest_frees_a_lock_soon(void)
{
	const struct request *wait;

	holder(4, "b");
	wait = waiter(3, "b");
	beat_await(4);
	host_strike(&hosts[4], BLOW_MACHINE, 6 * TTL);
	net.hosts[1].slow = net.hosts[2].slow = world.now + TTL / 2;
	await(SOON, wait->done);
}

/* h3 dies, and becomes an elder before the others have read its last beat. */
static void an_elder_has_left_a_beat(void)
{
	const struct request *wait;

	holder(3, "c");
	wait = waiter(1, "c");
	beat_await(3);
	host_strike(&hosts[3], BLOW_MACHINE, 4 * TTL);
	hosts[0].leaves = true;
	host_wake(&hosts[0]);
	await(SECOND, !session_of(&hosts[0]));
	host_strike(&hosts[0], BLOW_MOUNT, 4 * TTL);
	await(2 * SOON, wait->done);
}

static void an_end_compares_both_keys(void)
{
	static const char stray[] = BEATS_KEY "/0000000000000001.0000000001";
	const struct request *hold;

	hosts_grow(5);
	hold = holder(4, "a");
	an_unseen_beat_stops_the_end();
	expect(!hold->lost);
	a_batch_overtakes_a_read();
	store_plant(stray); /* as a restore may leave it */
	await(TTL, store_get(stray).version == 0);
	the_eldest_frees_a_lock_soon();
	an_elder_has_left_a_beat();
}

/* Its first batch after a long time has the true time, although its clock is fast. */
static void an_idle_host_keeps_the_time(void)
{
	uint64_t began, began_ns;

	host_drift(&hosts[4], DRIFT);
	pass(10 * TTL);
	beats(0, 1);
	began = world.now;
	began_ns = observer->now.mono_ns;
	pass(2 * SECOND);
	beats(4, 1);
	expect(llabs((int64_t)((observer->now.mono_ns - began_ns) - (world.now - began))) <
		(int64_t)(300 * MS));
	host_drift(&hosts[4], 0);
}

static void a_host_stands_in(void)
{
	const struct request *hold, *wait;
	uint64_t batches;

	hosts_grow(7);
	an_idle_host_keeps_the_time();
	batches = batches_of(5);
	hosts[5].wall_lead_ms += HOUR / MS;
	await(TTL, batches_of(5) > batches);
	hold = holder(5, "b");
	holder(3, "a");
	wait = waiter(6, "a");
	pass(TTL);
	batches = batches_of(5) + batches_of(6);
	host_drift(&hosts[4], -2); /* h4 is 10 ms late, so only their turns hold h5 and h6 back */
	for (int i = 0; i <= ELDERS; i++)
		host_strike(&hosts[i], BLOW_MACHINE, 3 * TTL);
	pass(TTL / 3 * 2);
	expect(batches_of(5) + batches_of(6) == batches);
	await(TTL + SECOND, wait->done);
	expect(wait->answer.err == OK && !hold->lost);
}

static void beats_report_on_removed_files(void)
{
	const uint64_t file = file_create();
	struct process *writer;
	uint64_t batches;

	hosts_grow(5);
	writer = on(4);
	writer->open = file;
	writer->open_session = hosts[4].membership.ordinal;
	pass(TTL);
	batches = batches_of(3);
	beat_await(4);
	succeeds(act_change(on(0), RECORD_REMOVE, "f"));
	pass(3 * TTL);
	succeeds(act_append(writer, file));
	writer->open = 0;
	await(TTL, !node_find(observer->engine, file));
	expect(batches_of(3) == batches);
}

void (*const beat_stories[])(void) = {a_beat_keeps_a_session, an_end_compares_both_keys,
	beats_report_on_removed_files, a_host_stands_in, NULL};

/* Tests rules 66 and 67 in fs/cluster/README.md: machines that start from a memory snapshot. See story.h.
 *
 * h3 is the original, and h4 is the machine on which a copy starts. They are no elders, so they commit nothing while idle. */
#include "fs/cluster/machine/machine.h"
#include "story.h"

enum { ORIGINAL = 3, COPY = 4 };

/* Waits until only the running hosts have sessions, and returns a snapshot of the original. */
static const struct host *snapshot_take(void)
{
	hosts_grow(COPY + 1);
	all_serve();
	pass(2 * TTL);
	hosts_each(host)
		text_finish(&host->said);
	return host_snapshot(&hosts[ORIGINAL]);
}

static bool has_noticed(int host)
{
	return host_said(&hosts[host], COPY_WARNING);
}

static bool is_held(const struct request *hold)
{
	return cluster_holds(hold->process->host->cluster, hold->answer.id);
}

static void expect_two_hosts(void)
{
	const struct host *original = &hosts[ORIGINAL], *copy = &hosts[COPY];

	all_serve();
	expect(original->membership.mount != copy->membership.mount);
	expect(original->config.card.id != copy->config.card.id);
	expect(has_noticed(ORIGINAL) != has_noticed(COPY));
}

/* Two copies also number their requests alike, and their clocks agree here. So both build the very same batch, but for its
 * random mark. The copy's batch is held up in the network. */
static void the_same_request_is_granted_once(void)
{
	const struct host *snapshot = snapshot_take();

	host_resume(&hosts[ORIGINAL], snapshot, 0);
	host_resume(&hosts[COPY], snapshot, 0);
	struct request *first = ask(on(ORIGINAL), EVENT_ACQUIRE, "a@try");
	struct request *second = ask(on(COPY), EVENT_ACQUIRE, "a@try");

	second->proposal.ticket = first->proposal.ticket;
	net.hosts[COPY].mute = world.now + SECOND;
	succeeds(first);
	ends(second, ERR_WOULD_WAIT);
	expect_two_hosts();
	pass(2 * TTL);
	expect(is_held(first));
	act_release(first->process);
}

/* The snapshot is so old that its session has ended. Both copies join, and then wait for one lock. */
static void copies_of_an_ended_session_take_turns(void)
{
	const struct host *snapshot = snapshot_take();
	struct request *rival = holder(0, "a");

	host_strike(&hosts[ORIGINAL], BLOW_PAUSE, 3 * TTL);
	pass(2 * TTL);
	host_resume(&hosts[ORIGINAL], snapshot, 0);
	host_resume(&hosts[COPY], snapshot, 0);
	pass(TTL);
	expect_two_hosts();
	struct request *first = waiter(ORIGINAL, "a"), *second = waiter(COPY, "a");

	act_release(rival->process);
	succeeds(first);
	pass(2 * TTL);
	expect(is_held(first) && !second->done);
	act_release(first->process);
	act_release(succeeds(second)->process);
}

/* The machine has a lock at the snapshot and releases it later. It is set back once another host has that lock. With `loads`,
 * etcd no longer has the batches since the snapshot. */
static void a_revert_loses_the_old_hold(bool loads)
{
	snapshot_take();
	struct request *old = holder(ORIGINAL, "a");
	const struct host *snapshot = host_snapshot(&hosts[ORIGINAL]);

	act_release(old->process);
	struct request *rival = holder(0, "a");
	const unsigned gaps = hosts[ORIGINAL].gaps;

	beats(ORIGINAL, 2);
	if (loads) {
		act_release(holder(1, "b")->process);
		checkpoints_pass(30);
		compaction_passes();
	}
	host_resume(&hosts[ORIGINAL], snapshot, 0);
	old->process->hold = old;
	await(TTL / 2, old->lost);
	expect(has_noticed(ORIGINAL));
	act_release(old->process);
	struct request *again = waiter(ORIGINAL, "a");

	pass(2 * TTL);
	act_release(rival->process);
	act_release(succeeds(again)->process);
	expect((hosts[ORIGINAL].gaps > gaps) == loads);
}

/* A new server competes with its predecessor's last batch for one serial number. Both are held up in the network, and the
 * predecessor has sent more repeats, so it usually wins. That is no copy. */
static void a_predecessor_is_no_copy(void)
{
	snapshot_take();
	struct request *hold = holder(ORIGINAL, "a");

	for (int round = 0; round < 4; round++) {
		net.hosts[ORIGINAL].mute = world.now + SECOND;
		ask(on(ORIGINAL), EVENT_TICK, NULL);
		pass(700 * MS);
		host_strike(&hosts[ORIGINAL], BLOW_SERVER, 0);
		pass(TTL);
	}
	expect(is_held(hold) && !has_noticed(ORIGINAL));
	act_release(hold->process);
}

/* The copy starts after the original has begun a later session. */
static void a_copy_spares_a_later_session(void)
{
	const struct host *snapshot = snapshot_take();

	host_strike(&hosts[ORIGINAL], BLOW_PAUSE, 2 * TTL);
	pass(3 * TTL);
	struct request *hold = holder(ORIGINAL, "a");

	host_resume(&hosts[COPY], snapshot, 0);
	pass(3 * TTL);
	expect_two_hosts();
	expect(is_held(hold));
	expect(hosts[COPY].membership.ordinal == snapshot->membership.ordinal + 1); /* one join */
	act_release(hold->process);
}

static bool is_local(int host, uint32_t number)
{
	return cluster_host_is_local(hosts[host].cluster, number);
}

/* The snapshot is from before the mount, so the copies have the same host id and boot id, but different mount ids. Neither
 * may look for the other's holders among its own processes. */
static void copies_that_mount_later_are_remote(void)
{
	snapshot_take();
	const uint32_t earlier = session_of(&hosts[ORIGINAL])->number;

	host_strike(&hosts[ORIGINAL], BLOW_MOUNT, 0);
	host_strike(&hosts[COPY], BLOW_MOUNT, 0);
	hosts[COPY].config.card = hosts[ORIGINAL].config.card;
	hosts[COPY].config.last_join = hosts[ORIGINAL].config.last_join;
	all_serve();
	const uint32_t original = session_of(&hosts[ORIGINAL])->number,
		       copy = session_of(&hosts[COPY])->number;

	expect(is_local(ORIGINAL, original) && is_local(ORIGINAL, earlier) && is_local(COPY, copy));
	expect(!is_local(ORIGINAL, copy) && !is_local(COPY, original));
}

static void copies_share_no_lock(void)
{
	the_same_request_is_granted_once();
	copies_of_an_ended_session_take_turns();
	a_revert_loses_the_old_hold(false);
	a_revert_loses_the_old_hold(true);
	a_copy_spares_a_later_session();
	a_predecessor_is_no_copy();
	copies_that_mount_later_are_remote();
}

/* The copy's clocks have advanced, so it gives up the session at once. It gets no batches for a while. A join under the old
 * mount id would end the session, in which the original has taken a lock since. */
static void a_copy_reads_before_it_joins(void)
{
	const struct host *snapshot = snapshot_take();
	struct request *hold = holder(ORIGINAL, "a");

	pass(2 * TTL);
	host_resume(&hosts[COPY], snapshot, 2 * TTL);
	net.hosts[COPY].deaf = world.now + 2 * TTL;
	pass(4 * TTL);
	expect_two_hosts();
	expect(is_held(hold) && has_noticed(COPY));
	act_release(hold->process);
}

/* The session has ended in both copies. The copy's link fails just as it sends its join, and the original joins meanwhile. */
static void a_copy_reads_before_it_joins_again(void)
{
	const struct host *snapshot = snapshot_take();
	const uint32_t ordinal = snapshot->membership.ordinal;

	host_strike(&hosts[ORIGINAL], BLOW_PAUSE, 3 * TTL);
	pass(2 * TTL);
	host_resume(&hosts[COPY], snapshot, 2 * TTL);
	net.hosts[COPY].mute = world.now + 3 * TTL;
	await(SECOND, hosts[COPY].membership.ordinal > ordinal);
	net.hosts[COPY].cut = net.hosts[COPY].mute;
	struct request *hold = holder(ORIGINAL, "b");

	pass(4 * TTL);
	expect_two_hosts();
	expect(is_held(hold) && has_noticed(COPY));
	act_release(hold->process);
}

static void copies_leave_a_session_alone(void)
{
	a_copy_reads_before_it_joins();
	a_copy_reads_before_it_joins_again();
}

void (*const copy_stories[])(void) = {
	copies_share_no_lock,
	copies_leave_a_session_alone,
	NULL,
};

/* Tests rules 10 to 18 in fs/cluster/README.md, about the replicated state: reloads, checkpoints, restores, wrong
 * clocks and a full etcd, among others. See story.h. */
#include <stdio.h>

#include "fs/cluster/host/host.h"
#include "story.h"

static void a_host_without_memory_loads_again(void)
{
	const struct request *hold = holder(1, "b");

	for (unsigned n = 0; n < 10; n++) {
		hosts[1].heap.fails_in = n;
		hosts[1].heap.failures = 1;
		act_release(holder(0, "a+c")->process);
		pass(SECOND);
	}
	expect(host_said(&hosts[1], "not enough memory") && !hold->lost);
}

static void the_same_pid_elsewhere_is_a_stranger(void)
{
	struct process *owner = holder(0, "a@ttl=5s")->process, *stranger = on(1);

	expect(process_same(owner->who.process, stranger->who.process));
	ends(ask(stranger, EVENT_RENEW_NAME, "a"), ERR_PERMISSION);
	succeeds(ask(owner, EVENT_RENEW_NAME, "a"));
}

/* Deletes the parts of the last checkpoint. */
static void checkpoint_damage(void)
{
	char from[64];

	sprintf(from, "lokt/sim/parts/%016llx", (unsigned long long)store_pointer().newer.count);
	store.damaged = observer->count;
	store_apply(&(struct etcd_call){
		.kind = ETCD_TXN, .changes = {{.key = from, .end = "lokt/sim/parts0"}}});
}

static void a_checkpoint_replaces_the_history(void)
{
	succeeds(act_append(on(0), file_create()));
	holder(0, "a");
	waiter(1, "a");
	pass(100 * MS);
	const int64_t version = store_get(POINTER_KEY).version;

	host_strike(&hosts[1], BLOW_PAUSE, 2 * SECOND);
	host_strike(&hosts[2], BLOW_MACHINE, 2 * TTL);
	beats(0, 200);
	expect(store_get(POINTER_KEY).version == version); /* no other host has confirmed one */
	pass(2 * SECOND);
	beats(0, 300);
	compaction_passes();
	expect(store.compacted > 200);
	all_serve();
	expect(hosts[2].gaps == 1);
	checkpoint_damage();
	hosts_each(host)
		host_strike(host, BLOW_SERVER, 0);
	all_serve();
	beats(0, 3);
	pass(100 * MS);
	store.damaged = observer->count;
	store_apply(&(struct etcd_call){.kind = ETCD_TXN,
		.changes = {{.key = "lokt/sim/parts/", .end = "lokt/sim/parts0"}}});
	host_strike(&hosts[2], BLOW_SERVER, 0);
	all_serve();
	expect(host_said(&hosts[2], "waiting for a running host"));
}

static void a_restore_ends_all_sessions(void)
{
	const struct backup backup = {.revision = store.revision, .compacted = store.compacted};
	const struct request *hold = holder(0, "a");

	pass(10 * MS);
	net.hosts[0].cut = world.now + 2 * TTL;
	store_restore(backup);
	hosts_each(host)
		net_unwatch(host, true);
	expect(holder(1, "a")->answer.token > hold->answer.token);
	expect(hold->lost && host_said(&hosts[1], "restored"));
}

static void another_cluster_is_refused(void)
{
	hosts[2].saved.cluster ^= 2;
	host_strike(&hosts[2], BLOW_MOUNT, 0);
	ends(ask(on(2), EVENT_ACQUIRE, "a"), ERR_LOG);
	expect(host_said(&hosts[2], "belongs to the cluster"));
	hosts[2].saved.cluster ^= 2;
	host_strike(&hosts[2], BLOW_MOUNT, 0);
}

static void one_bad_clock_ends_no_lease(void)
{
	const int64_t wall_ms = cluster_time(hosts[0].cluster).wall_ms;

	succeeds(act_lease(on(0), "l@ttl=1m"));
	succeeds(act_lease(on(0), "a@ttl=4s"));
	pass(10 * MS);
	host_strike(&hosts[1], BLOW_SERVER, 0);
	hosts[1].boot_lead += 5 * SECOND;
	holder(1, "a");
	hosts[1].wall_lead_ms += HOUR / MS;
	hosts[1].membership.lead_ns += HOUR;
	beats(1, 1);
	pass(10 * MS);
	expect(cluster_time(hosts[0].cluster).wall_ms < wall_ms + 60000);
	beats(1, 10);
	ends(ask(on(2), EVENT_ACQUIRE, "l@try"), ERR_WOULD_WAIT);
	for (int i = 0; i < 2; i++) { /* h2 joins while no host can tell it the time */
		beats(i, 1);
		host_strike(&hosts[i], BLOW_PAUSE, 7 * SECOND);
	}
	host_strike(&hosts[2], BLOW_MOUNT, 5 * SECOND);
	pass(6 * SECOND);
	succeeds(act_lease(on(2), "b@ttl=4s"));
	holder(0, "b");
}

static void writes_stop_before_etcd_is_full(void)
{
	const uint64_t file = file_create();

	store.ballast = store.quota / 100 * 65;
	await(TTL, host_said(&hosts[0], "filling up"));
	succeeds(act_append(on(0), file));
	store.ballast = store.quota / 100 * 80;
	pass(TTL);
	ends(act_append(on(0), file), ERR_FULL);
	holder(0, "a");
	store.ballast = 0;
	pass(TTL);
	succeeds(act_append(on(0), file));
}

static void the_minority_leaves_and_two_stop(void)
{
	corrupt(&hosts[2]);
	const struct request *hold = holder(0, "a");

	await(TTL, host_is(&hosts[2], CLUSTER_ENDED));
	holder(0, "b");
	pass(2 * TTL);
	corrupt(&hosts[1]);
	holder(0, "c");
	await(TTL, host_is(&hosts[0], CLUSTER_DISPUTED) && host_is(&hosts[1], CLUSTER_DISPUTED));
	struct request *wait = waiter(0, "l");

	host_strike(&hosts[2], BLOW_MOUNT, 0); /* a third host decides */
	succeeds(wait);
	await(TTL, host_is(&hosts[1], CLUSTER_ENDED));
	host_strike(&hosts[1], BLOW_MOUNT, 0);
	all_serve();
	expect(!hold->lost);
}

static void commits_decide_the_order_and_batches_are_small(void)
{
	static const char block[100000];
	const uint64_t file = file_create();
	struct request *hold = holder(0, "a"), *write, *second;

	net.hosts[1].mute = world.now + SECOND;
	waiter(1, "a");
	second = waiter(2, "a");
	pass(SECOND);
	act_release(hold->process);
	succeeds(second);
	for (int i = 0; i < 20; i++) {
		write = act_append(on(0), file);
		write->proposal.edit = EDIT_WRITE;
		write->proposal.data = (struct bytes){block, sizeof(block)};
	}
	holder(1, "b");
	expect(!write->done);
	succeeds(write);
}

void (*const state_stories[])(void) = {
	a_host_without_memory_loads_again,
	the_same_pid_elsewhere_is_a_stranger,
	a_checkpoint_replaces_the_history,
	a_restore_ends_all_sessions,
	another_cluster_is_refused,
	one_bad_clock_ends_no_lease,
	writes_stop_before_etcd_is_full,
	the_minority_leaves_and_two_stop,
	commits_decide_the_order_and_batches_are_small,
	NULL,
};

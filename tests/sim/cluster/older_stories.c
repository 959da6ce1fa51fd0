/* Tests rules 64 and 65 in fs/cluster/README.md: a host detects a restore that interrupts its load. See story.h. */
#include "fs/cluster/host/host.h"
#include "fs/cluster/machine/machine.h"
#include "story.h"

/* Restores etcd while h0 is paused in a load and h1 is down. h2 has seen nothing past the backup, so it notices nothing.
 * It goes on until its tokens and its newer checkpoint are beyond h0's last token and batch. Then only a replay from the
 * older checkpoint can show the restore to h0. */
static void restore_during_load(struct backup backup, uint64_t token)
{
	const uint64_t last_batch = hosts[0].membership.count;

	host_strike(&hosts[0], BLOW_PAUSE, 5 * TTL);
	host_strike(&hosts[1], BLOW_MACHINE, 7 * TTL);
	store_restore(backup);
	hosts_each(host)
		net_unwatch(host, false);
	pass(3 * TTL);
	while (store_pointer().newer.count <= last_batch)
		act_release(holder(2, "b")->process);
	expect(store_pointer().older.count <= last_batch && machine_next_token(observer) > token);
	pass(3 * TTL);
	expect(host_said(&hosts[0], "restored"));
	expect(holder(0, "a")->answer.token >= EPOCH_TOKENS);
}

static void a_restore_removes_the_checkpoint(void)
{
	const struct backup backup = {.revision = store.revision, .compacted = store.compacted};

	net.hosts[2].cut = world.now + TTL;
	const uint64_t token = holder(0, "a")->answer.token;

	checkpoints_pass(1);
	const unsigned listings = net.hosts[0].calls[ETCD_KEYS];

	host_strike(&hosts[0], BLOW_SERVER, 0);
	await(SECOND, net.hosts[0].calls[ETCD_KEYS] > listings);
	restore_during_load(backup, token);
}

/* The last batch is large and h0's link is slow, so the restore comes after h0 has replayed all batches but that one. */
static void a_restore_breaks_off_the_replay(void)
{
	const struct backup backup = {.revision = store.revision, .compacted = store.compacted};

	net.hosts[2].cut = world.now + TTL;
	const uint64_t token = holder(0, "a")->answer.token;
	struct request *write = act_append(on(0), file_create());

	write->proposal.edit = EDIT_WRITE;
	write->proposal.data = noise(20000);
	succeeds(write);
	net.hosts[0].byte_ns = MS;
	host_strike(&hosts[0], BLOW_SERVER, 0);
	pass(100 * MS);
	expect(store_pointer().newer.count == 0 && host_is(&hosts[0], CLUSTER_LOADING));
	net.hosts[0].byte_ns = 0;
	restore_during_load(backup, token);
}

void (*const older_stories[])(void) = {
	a_restore_removes_the_checkpoint,
	a_restore_breaks_off_the_replay,
	NULL,
};

/* Tests rule 64 in fs/cluster/README.md: a load starts from the older checkpoint to detect a restore. See story.h. */
#include "fs/cluster/host/host.h"
#include "fs/cluster/machine/machine.h"
#include "story.h"

/* Restarts the server of h0, and pauses it once it has chosen a checkpoint to read. */
static void load_interrupt(uint64_t pause)
{
	const uint64_t listings = net.hosts[0].calls[ETCD_KEYS];

	host_strike(&hosts[0], BLOW_SERVER, 0);
	await(SECOND, net.hosts[0].calls[ETCD_KEYS] > listings);
	host_strike(&hosts[0], BLOW_PAUSE, pause);
}

/* The restore removes the checkpoint that h0 is reading. h1 is away, and h2 has seen nothing past the backup. h2 then
 * passes h0's last token and last batch, so only a replay from the older checkpoint can show the restore to h0. */
static void a_restore_interrupts_a_load(void)
{
	const struct backup backup = {.revision = store.revision, .compacted = store.compacted};

	net.hosts[2].cut = world.now + TTL;
	const uint64_t token = holder(0, "a")->answer.token;

	checkpoints_pass(1);
	const uint64_t last_batch = hosts[0].membership.count;

	host_strike(&hosts[1], BLOW_MACHINE, 7 * TTL);
	load_interrupt(5 * TTL);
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

void (*const older_stories[])(void) = {
	a_restore_interrupts_a_load,
	NULL,
};

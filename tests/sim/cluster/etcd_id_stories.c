/* Tests rule 62 in fs/cluster/README.md: a restore gives etcd a new cluster id. See story.h. */
#include "fs/cluster/machine/machine.h"
#include "story.h"

/* Puts the key back as it was, as if the host that reported the restore had crashed before its next batch. */
static void key_put_back(struct etcd_reply before)
{
	store_apply(&(struct etcd_call){.kind = ETCD_TXN,
		.changes = {{.key = ETCD_ID_KEY, .value = before.value, .len = before.len}}});
}

static void a_restarted_server_puts_the_key(void)
{
	store_apply(&(struct etcd_call){.kind = ETCD_TXN, .changes = {{.key = ETCD_ID_KEY}}});
	host_strike(&hosts[0], BLOW_SERVER, 0);
	all_serve();
	beats(0, 3);
	expect(store_get(ETCD_ID_KEY).version == 1);
}

/* h1 is cut off at the backup, and is the first to reach the restored etcd. Returns its hold. */
static const struct request *a_blind_host_reports_the_restore(void)
{
	pass(100 * MS);
	const struct backup backup = {
		.revision = store.revision, .compacted = store.compacted, .new_id = true};

	net.hosts[1].cut = world.now + TTL + SECOND;
	net_unwatch(&hosts[1], true);
	const uint64_t token = holder(0, "a")->answer.token;

	net.hosts[0].cut = net.hosts[2].cut = world.now + 4 * TTL;
	pass(TTL);
	store_restore(backup);
	hosts_each(host)
		net_unwatch(host, true);
	const struct request *hold = holder(1, "a");

	expect(hold->answer.token > token && host_said(&hosts[1], "restored"));
	return hold;
}

static void a_new_id_is_one_restore(void)
{
	a_restarted_server_puts_the_key();
	const struct etcd_reply before = store_get(ETCD_ID_KEY);
	const struct request *hold = a_blind_host_reports_the_restore();

	key_put_back(before);
	host_strike(&hosts[1], BLOW_SERVER, 0);
	all_serve();
	expect(!hold->lost && observer->epoch == 1);
}

void (*const etcd_id_stories[])(void) = {
	a_new_id_is_one_restore,
	NULL,
};

/* The rules 19 to 22, about what operators do to etcd. See story.h. */
#include "story.h"

/* An operator has compacted a full etcd, and has not lifted its alarm yet. */
static void full_and_compacted(void)
{
	store.ballast = store.quota;
	pass(TTL / 20 * 11);
	store_compact_all();
}

static void a_compaction_takes_no_state_from_a_host(void)
{
	succeeds(act_lease(on(0), "l@ttl=1m"));
	full_and_compacted();
	pass(2 * TTL);
	hosts_each(host) net_unwatch(host, true);
	store.ballast = 0;
	all_serve();
	ends(ask(on(1), EVENT_ACQUIRE, "l@try"), ERR_WOULD_WAIT);
}

static void all_mount_again(void)
{
	hosts_each(host) host_strike(host, BLOW_MOUNT, 0);
	all_serve();
}

static void a_checkpoint_follows_a_compaction(void)
{
	full_and_compacted();
	store.ballast = 0;
	pass(SECOND);
	all_mount_again();
	while (store_get(POINTER_KEY).version < 3)
		beats(0, 1);
	pass(100 * MS);
	store_compact_all();
	pass(6 * SECOND);
	all_mount_again();
}

/* Only h0 sees a grant that a restore undoes. It is away until the others have compacted the log past that place, with so
 * many grants of their own. */
static void witness_returns_late(enum blow blow, int grants)
{
	const struct backup backup = {store.revision, store.compacted};
	uint64_t token;

	net.hosts[1].cut = net.hosts[2].cut = world.now + TTL;
	token = holder(0, "a")->answer.token;
	host_strike(&hosts[0], blow, 4 * TTL);
	store_restore(backup);
	hosts_each(host) net_unwatch(host, false);
	pass(3 * TTL);
	while (grants-- > 0)
		act_release(holder(1, "b")->process);
	beats(1, 500);
	expect(store.compacted > backup.revision + 100);
	expect(holder(0, "a")->answer.token > token);
	expect(host_said(&hosts[0], "restored"));
}

static void a_checkpoint_shows_lost_batches(void)
{
	witness_returns_late(BLOW_PAUSE, 3);
}

static void a_checkpoint_shows_lost_tokens(void)
{
	witness_returns_late(BLOW_MOUNT, 0);
}

void (*const operator_stories[])(void) = {
	a_compaction_takes_no_state_from_a_host,
	a_checkpoint_follows_a_compaction,
	a_checkpoint_shows_lost_batches,
	a_checkpoint_shows_lost_tokens,
	NULL,
};

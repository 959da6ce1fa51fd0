/* The story of rule 69: a mount continues the session of the one before it. See story.h. */
#include "story.h"

/* Stops the daemon of host 0 in order, and waits until the next one serves. */
static void restart(void)
{
	const unsigned servers = hosts[0].servers;

	hosts[0].leaves = true;
	host_wake(&hosts[0]);
	await(SECOND, hosts[0].servers > servers);
	all_serve();
}

static void holds_outlive_an_orderly_restart(void)
{
	const uint64_t file = file_create();
	const struct request *kept = holder(0, "a"), *closed = holder(0, "b"),
			     *on_file = succeeds(act_flock(on(0), file));
	struct request *broken = holder(0, "c");
	const struct request *next = waiter(1, "a");

	holder(0, "d@ttl=20s");
	acts_handover = true;
	restart();
	expect(kept->orphan);
	act_release(closed->process);
	holder(1, "b");
	restart();
	host_strike(&hosts[0], BLOW_SERVER, 0);
	succeeds(act_break(on(2), broken));
	holder(2, "c");
	holder(2, "d");
	pass(2 * TTL);
	expect(!next->done && kept->process->hold == kept && is_relied_on(kept) &&
		is_relied_on(on_file));
	act_release(kept->process);
	succeeds(next->process->last);

	/* A waiter gets a cooldown while its daemon is down, and could not withdraw. Its job has not run. */
	const struct request *rival = holder(1, "f");

	waiter(0, "f@every=1h");
	net.hosts[0].cut = world.now + SECOND;
	hosts[0].leaves = true;
	SERVER(&hosts[0], cluster_leave(hosts[0].cluster));
	SERVER(&hosts[0], cluster_quit(hosts[0].cluster));
	act_release(rival->process);
	restart();
	holder(2, "f@every=1h,timeout=1s");

	/* After a longer stop the holds end with the session. */
	holder(0, "e");
	hosts[0].leaves = true;
	host_wake(&hosts[0]);
	await(SECOND, !hosts[0].cluster);
	host_strike(&hosts[0], BLOW_PAUSE, 2 * TTL);
	holder(1, "e");
}

void (*const handover_stories[])(void) = {holds_outlive_an_orderly_restart, nullptr};

/* Tests the part of rule 28 in fs/cluster/README.md by which a reader of the status waits for its host's closes. See story.h. */
#include "fs/cluster/machine/machine.h"
#include "story.h"

/* Host 0 closes a hold, and has sent that close when a process begins to read its status. Returns the read. */
static struct request *read_behind_close(const struct request *hold)
{
	act_release(hold->process);
	pass(MS);
	expect(cluster_lags(hosts[0].cluster));
	return ask_to_read(on(0));
}

/* The reader sees the end of the hold, and adds no batch. A copy of the close comes `echo` later, unless that is 0. */
static void reading_behind_a_late_close(uint64_t echo)
{
	const struct request *hold = holder(0, "r");

	pass(100 * MS);
	const uint64_t serial = session_of(&hosts[0])->serial;

	net.hosts[0].mute = world.now + 100 * MS;
	net.hosts[0].echo = echo;
	const struct request *read = read_behind_close(hold);

	await(150 * MS, read->done);
	expect(read->answer.err == OK && !cluster_lags(hosts[0].cluster));
	expect(!engine_holds(observer->engine, hold->answer.id));
	pass(100 * MS);
	net.hosts[0].echo = 0;
	expect(session_of(&hosts[0])->serial == serial + 1);
}

/* A second close waits behind the one in flight, and the reader must see both. */
static void reading_behind_two_closes(void)
{
	const struct request *first = holder(0, "r"), *second = holder(0, "s");

	/* The first close commits at once, but the host learns of it late. The second is held back for longer. */
	net.hosts[0].slow = net.hosts[0].deaf = world.now + 50 * MS;
	read_behind_close(first);
	await(20 * MS, !engine_holds(observer->engine, first->answer.id));
	net.hosts[0].mute = world.now + 100 * MS;
	succeeds(read_behind_close(second));
	expect(!engine_holds(observer->engine, second->answer.id));
}

/* The reader gets the old state after its time, and the close is sent again. */
static void reading_behind_a_lost_close(void)
{
	const struct request *hold = holder(0, "r");

	net.hosts[0].cut = world.now + SECOND;
	const struct request *read = read_behind_close(hold);

	pass(200 * MS);
	expect(!read->done);
	await(100 * MS, read->done);
	expect(engine_holds(observer->engine, hold->answer.id));
	await(TTL / 2, !engine_holds(observer->engine, hold->answer.id));
}

static void reading_while_the_session_ends(void)
{
	const struct request *hold = holder(0, "r");

	net.hosts[0].cut = world.now + 2 * TTL;
	struct request *read = read_behind_close(hold);

	pass(10 * MS);
	host_strike(&hosts[0], BLOW_PAUSE, TTL);
	await(TTL + SECOND, read->done);
	pass(TTL);
	all_serve();
	expect(!engine_holds(observer->engine, hold->answer.id));
}

void readers_await_closes(void)
{
	checkpoints_pass(1); /* so that none adds a batch below */
	reading_behind_a_late_close(0);
	reading_behind_a_late_close(20 * MS);
	reading_behind_two_closes();
	reading_behind_a_lost_close();
	reading_while_the_session_ends();
}

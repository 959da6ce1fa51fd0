/* Tests rules 1 to 9 in fs/cluster/README.md, which are mainly about sessions and their deadlines. See story.h. */
#include "core/rules/hosts.h"
#include "story.h"

static void only_commits_keep_a_session(void)
{
	const struct request *hold = holder(0, "a");
	struct request *wait;

	pass(5 * TTL);
	beats(0, 1);
	pass(3 * SECOND);
	beats(1, 1);
	net.hosts[1].deaf = world.now + 8 * SECOND; /* h1 takes h0 for silent */
	pass(TTL);
	expect(!hold->lost);
	wait = waiter(2, "a");
	net.hosts[0].deaf = world.now + 4 * SECOND; /* the last batch of h0 comes back late, */
	beats(0, 1);
	net.hosts[0].mute = world.now + 2 * TTL; /* and etcd still answers its reads */
	succeeds(wait);
	expect(hold->lost);
}

/* The join of a dead mount lands after that of the next mount, whose open files must still count. */
static void a_join_lands_late(uint64_t file)
{
	struct process *writer = on(1);

	net.hosts[1].mute = world.now + 3 * SECOND;
	host_strike(&hosts[1], BLOW_MOUNT, 0);
	pass(3 * SECOND / 2); /* a join waits for a tenth of the TTL */
	net.hosts[1].mute = 0;
	host_strike(&hosts[1], BLOW_MOUNT, 0);
	all_serve();
	writer->open = file;
	writer->open_session = hosts[1].membership.ordinal;
	pass(2 * TTL);
	net.hosts[1].deaf = world.now + SECOND;
	succeeds(act_change(on(0), RECORD_REMOVE, "f"));
	pass(2 * SECOND);
	succeeds(act_append(writer, file));
}

static void a_batch_counts_once_and_only_in_its_session(void)
{
	const uint64_t file = file_create();

	net.twice = 1;
	net.lateness = SECOND;
	net.hosts[0].mute = world.now + SECOND / 2; /* each repeat has another entry */
	succeeds(act_append(on(0), file));
	pass(SECOND);
	net.hosts[1].skip = 1;
	holder(0, "a");
	ends(ask(on(1), EVENT_ACQUIRE, "a@try"), ERR_WOULD_WAIT);
	net.hosts[2].mute = world.now + 2 * TTL;
	waiter(2, "b");
	host_strike(&hosts[2], BLOW_MACHINE, 3 * TTL);
	pass(3 * TTL);
	holder(1, "b@try");
	all_serve();
	a_join_lands_late(file);
}

static void the_holder_hears_of_its_loss_first(void)
{
	struct request *first = holder(0, "a@ttl=1s"), *second = waiter(1, "a"),
		       *third = waiter(2, "a");

	host_strike(&hosts[0], BLOW_PAUSE, 3 * SECOND);
	succeeds(second);
	expect(first->lost);
	host_strike(&hosts[1], BLOW_PAUSE, 3 * SECOND);
	succeeds(act_break(on(0), second));
	succeeds(third);
	expect(second->lost);
}

static void nothing_counts_past_the_deadline(void)
{
	const uint64_t file = file_create();
	struct request *locked = succeeds(act_flock(on(0), file)), *hold = holder(1, "a");
	struct request *first = waiter(0, "a@shared"), *second = waiter(0, "a@shared"),
		       *other = waiter(2, "a");

	hosts[0].traps[AT_ANSWER] =
		(struct trap){2, BLOW_PAUSE, 2 * TTL}; /* between the two grants */
	act_release(hold->process);
	succeeds(other);
	all_serve();
	expect(first->lost && !second->done);
	ends(act_append(locked->process, file), ERR_FENCED);
	act_release(other->process);
	expect(succeeds(second)->session > first->session);
}

static void the_margin_covers_two_drifts(void)
{
	hosts_each(host) {
		host_strike(host, BLOW_MACHINE, 0);
		host->drift = host == hosts ? -DRIFT : DRIFT;
	}
	const struct request *hold = holder(0, "a");

	net.hosts[0].cut = world.now + 2 * TTL;
	holder(1, "a");
	expect(hold->lost);
	all_serve();

	/* The host is back just after its deadline, with its server or a new one. Its job may still be ending. */
	for (int crashes = 0; crashes < 2; crashes++) {
		hold = holder(2, crashes ? "c" : "b");
		const struct request *next = waiter(1, crashes ? "c" : "b");

		net.hosts[2].cut = world.now + 2 * TTL;
		await(2 * TTL, hold->lost);
		net.hosts[2].cut = 0;
		if (crashes)
			host_strike(&hosts[2], BLOW_SERVER, 0);
		pass(TTL / 12);
		expect(!next->done);
		await(2 * TTL, next->done);
		all_serve();
	}
}

static void a_new_server_continues_the_session(void)
{
	const struct request *hold = holder(0, "a");
	const uint64_t file = file_create();

	for (int i = 0; i < 20; i++) { /* the batches of two servers race for one serial number */
		struct request *append = act_append(on(0), file);

		net.hosts[0].mute = world.now + SECOND;
		pass(SECOND / 2);
		host_strike(&hosts[0], BLOW_SERVER, 0);
		act_release(holder(0, "b")->process);
		succeeds(append);
		pass(10 * MS);
	}
	act_release(holder(0, "c")->process); /* a close that is never committed */
	net.hosts[0].cut = world.now + SECOND;
	pass(10 * MS);
	host_strike(&hosts[0], BLOW_SERVER, 0);
	holder(1, "c");
	expect(!hold->lost);
	net.hosts[0].cut = world.now + 2 * TTL;
	host_strike(&hosts[0], BLOW_SERVER, TTL / 2);
	holder(1, "a");
	expect(hold->lost);
}

static void a_lost_leader_costs_little_more_than_the_election(void)
{
	for (int member = 0; member < MEMBERS; member++) {
		const struct request *request = ask(on(0), EVENT_ACQUIRE, "a@shared");

		net.members[member].paused = world.now + 6 * SECOND;
		net.leaderless = world.now + 500 * MS;
		await(800 * MS, request->done);
		pass(6 * SECOND);
	}
}

static void one_release_grants_a_crowd(void)
{
	const struct request *hold = holder(0, "a");

	for (int i = 0; i < 700; i++)
		ask(on(i % HOSTS), EVENT_ACQUIRE, "a@shared");
	pass(SECOND);
	act_release(hold->process);
	await(SECOND, engine_totals(cluster_engine(hosts[1].cluster)).holders == 700);
}

static void settings_and_rules_come_from_the_log(void)
{
	hosts[1].config.settings.limits.total[LIMIT_LEASES] = 0;
	host_strike(&hosts[1], BLOW_MOUNT, 0);
	succeeds(act_lease(on(1), "l@ttl=1s"));
	hosts[1].config.imposes = true;
	host_strike(&hosts[1], BLOW_MOUNT, 0);
	pass(2 * TTL);
	ends(act_lease(on(0), "l@ttl=1s"), ERR_LIMIT);
	hosts_each(host) {
		expect(hosts_settings(cluster_engine(host->cluster))->rules == RULES);
		host->config.settings.rules++;
		host_strike(host, BLOW_SERVER, 0);
		all_serve();
	}
	hosts[2].config.settings.rules--;
	host_strike(&hosts[2], BLOW_MOUNT, 0);
	await(SECOND, host_is(&hosts[2], CLUSTER_ENDED) && host_said(&hosts[2], "upgrade it"));
	hosts[2].config.settings.rules++;
	host_strike(&hosts[2], BLOW_MOUNT, 0);
}

void (*const session_stories[])(void) = {
	only_commits_keep_a_session,
	a_batch_counts_once_and_only_in_its_session,
	the_holder_hears_of_its_loss_first,
	nothing_counts_past_the_deadline,
	the_margin_covers_two_drifts,
	a_new_server_continues_the_session,
	a_lost_leader_costs_little_more_than_the_election,
	one_release_grants_a_crowd,
	settings_and_rules_come_from_the_log,
	NULL,
};

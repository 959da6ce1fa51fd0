/* Tests rules 30 and 31 in fs/cluster/README.md: cloned computers, and the timestamps in the audit log after an outage. See
 * story.h. */
#include <stdlib.h>

#include "core/state/node.h"
#include "fs/cluster/machine/machine.h"
#include "story.h"

#define WARNING "has a new id"

/* Creates a file in run/. Returns its number. */
static uint64_t run_create(int host, const char *name)
{
	struct request *request = act_change(on(host), RECORD_CREATE, name);

	request->change.at.folder = NODE_RUN;
	return succeeds(request)->answer.token;
}

static bool exists(uint64_t file)
{
	return node_find(observer->engine, file) != NULL;
}

static bool same_id(int a, int b)
{
	return hosts[a].config.card.id == hosts[b].config.card.id;
}

static void unmount(int host, uint64_t time)
{
	const unsigned servers = hosts[host].servers;

	hosts[host].leaves = true;
	host_wake(&hosts[host]);
	await(TTL, hosts[host].servers > servers);
	host_strike(&hosts[host], BLOW_MOUNT, time);
}

static void a_reboot_removes_files_after_the_session(void)
{
	const uint64_t stale = run_create(0, "stale"), reused = run_create(0, "reused");

	host_strike(&hosts[0], BLOW_MACHINE, 0);
	await(SECOND, host_is(&hosts[0], CLUSTER_SERVING));
	succeeds(act_append(on(0), reused));
	pass(TTL / 2);
	expect(exists(stale));
	await(TTL, !exists(stale));
	expect(exists(reused) && !host_said(&hosts[0], WARNING));
}

/* The join of a dead boot lands after the next boot has made a file. */
static void a_late_join_is_no_reboot_and_no_twin(void)
{
	const unsigned ordinal = hosts[0].membership.ordinal;

	net.hosts[0].mute = world.now + 2 * TTL;
	await(TTL, hosts[0].membership.ordinal > ordinal);
	host_strike(&hosts[0], BLOW_MACHINE, 0);
	net.hosts[0].mute = 0;
	const uint64_t file = run_create(0, "late");

	pass(2 * TTL);
	unmount(0, 2 * TTL);
	pass(3 * TTL);
	expect(exists(file) && !host_said(&hosts[0], WARNING));
}

/* The twin answers the clone's join only after half a TTL, and loses its session later. */
static void a_clone_of_a_running_host_gets_an_id(void)
{
	const uint64_t file = run_create(0, "twin");

	net.hosts[0].cut = world.now + TTL / 2;
	hosts[1].synced = hosts[1].config.logged; /* without a log it would wait for the twin */
	host_clone(&hosts[1], &hosts[0].config);
	const uint64_t own = run_create(1, "clone");

	await(TTL, !same_id(0, 1) && host_said(&hosts[1], WARNING));
	host_strike(&hosts[0], BLOW_PAUSE, 2 * TTL);
	host_strike(&hosts[1], BLOW_MOUNT, 0);
	pass(3 * TTL);
	expect(exists(file) && exists(own) && !host_said(&hosts[0], WARNING));
	host_strike(&hosts[1], BLOW_MACHINE, 0);
	await(2 * TTL, !exists(own));
	expect(exists(file));
}

/* The clone sends its next join before it has heard of its new id, and that join lands after the twin has left. */
static void a_clone_keeps_its_id_in_the_next_session(void)
{
	const uint64_t file = run_create(0, "kept");

	host_strike(&hosts[0], BLOW_PAUSE, 5 * SECOND);
	host_clone(&hosts[1], &hosts[0].config);
	hosts[1].config.card.ttl_ms = 2000;
	run_create(1, "mute");
	const uint32_t ordinal = hosts[1].membership.ordinal;

	net.hosts[1].mute = world.now + TTL;
	await(4 * SECOND, hosts[1].membership.ordinal > ordinal);
	net.hosts[1].cut = world.now + 2 * TTL;
	pass(4 * SECOND);
	unmount(0, 2 * TTL);
	pass(3 * TTL);
	expect(exists(file) && !same_id(0, 1));
}

static void a_clone_of_an_earlier_mount_spares_its_absent_twin(void)
{
	const struct cluster_config image = hosts[0].config;

	host_strike(&hosts[0], BLOW_MACHINE, 0);
	const uint64_t file = run_create(0, "absent");

	unmount(0, 3 * TTL);
	host_clone(&hosts[1], &image);
	pass(2 * TTL);
	expect(exists(file) && !same_id(0, 1));
}

static void three_clones_start_at_once(void)
{
	const struct cluster_config image = hosts[0].config;
	const char *const names[] = {"first", "second", "third"};
	uint64_t files[HOSTS_MAX];

	hosts_each(host)
		host_clone(host, &image);
	for (int i = 0; i < HOSTS; i++)
		files[i] = run_create(i, names[i]);
	await(TTL, !same_id(0, 1) && !same_id(0, 2) && !same_id(1, 2));
	for (int i = 0; i < HOSTS; i++) {
		host_strike(&hosts[i], BLOW_MOUNT, 2 * TTL);
		pass(3 * TTL);
	}
	expect(exists(files[0]) && exists(files[1]) && exists(files[2]));
}

static void a_clone_is_no_reboot(void)
{
	void (*const chapters[])(void) = {a_reboot_removes_files_after_the_session,
		a_late_join_is_no_reboot_and_no_twin, a_clone_of_a_running_host_gets_an_id,
		a_clone_keeps_its_id_in_the_next_session,
		a_clone_of_an_earlier_mount_spares_its_absent_twin, three_clones_start_at_once};

	for (size_t i = 0; i < COUNT(chapters); i++) {
		chapters[i]();
		all_serve();
	}
}

/* Each host makes a line, and shows the right time. */
static void all_are_on_time(void)
{
	all_serve();
	for (int i = 0; i < HOSTS; i++) {
		expect(llabs(cluster_time(hosts[i].cluster).wall_ms - true_wall_ms()) <=
			date_slack_ms);
		act_release(holder(i, "a")->process);
	}
	pass(TTL / 4);
}

static void etcd_stop(uint64_t time)
{
	for (int i = 0; i < MEMBERS; i++)
		net.members[i].down = world.now + time;
}

/* The host with the wrong clock is back first. Then etcd holds the calls that it got, and then it takes none.
 *
 * A full etcd answers reads, so the first host that is back ends the other sessions at once. The wrong clock is then
 * outvoted only if its host comes last. */
static void all_sessions_are_lost(void)
{
	holder(0, "b");
	etcd_stop(3 * TTL + TTL / 4);
	net.hosts[0].cut = net.hosts[1].cut = world.now + 3 * TTL + TTL / 2;
	pass(3 * TTL);
	all_are_on_time();
	net.leaderless = world.now + 3 * TTL;
	pass(3 * TTL);
	all_are_on_time();
	store.ballast = store.quota;
	pass(2 * TTL + TTL / 4);
	store.ballast = 0;
	net.hosts[2].cut = world.now + TTL / 4;
	all_are_on_time();
}

/* The lease is asked for as etcd stops, and must still last its TTL. A retry comes before the request would fail. */
static void etcd_stalls(void)
{
	etcd_stop(3 * SECOND);
	succeeds(act_lease(on(0), "c@ttl=3s"));
	all_are_on_time();
	holder(1, "c");
}

/* A batch that has waited inside etcd begins a TTL. Its own line has the time of its request, and the other hosts fall back
 * to that time. */
static void the_time_falls_back(void)
{
	const int64_t slack_ms = date_slack_ms;

	for (int i = 0; i < HOSTS; i++)
		beats(i, 1);
	date_slack_ms = 0;
	net.hosts[0].mute = world.now + TTL / 4;
	holder(0, "l@ttl=4s");
	host_strike(&hosts[0], BLOW_PAUSE, SECOND);
	date_slack_ms = slack_ms;
	pass(10 * MS);
	expect(llabs(cluster_time(hosts[1].cluster).wall_ms - true_wall_ms()) <= slack_ms);
	act_release(holder(1, "a")->process);
	all_are_on_time();
}

/* The cluster is idle, so the join finds an old time. The answers bring the right one. */
static void a_host_mounts_again(enum blow blow)
{
	hosts_each(host)
		if (host != hosts)
			host_strike(host, BLOW_PAUSE, 3 * SECOND);
	host_strike(&hosts[0], blow, 2800 * MS);
	pass(3 * SECOND);
	all_are_on_time();
}

/* Two heartbeats from before the outage land after the first host is back. */
static void old_batches_land_late(void)
{
	host_strike(&hosts[2], BLOW_MOUNT, 2 * TTL);
	net.hosts[0].mute = net.hosts[1].mute = world.now + 2 * TTL + SECOND;
	pass(TTL / 2);
	host_strike(&hosts[0], BLOW_PAUSE, 2 * TTL);
	host_strike(&hosts[1], BLOW_PAUSE, 2 * TTL);
	pass(TTL / 2 * 3 + 2 * SECOND);
	act_release(holder(2, "a")->process);
	pass(4 * SECOND);
	all_are_on_time();
	pass(2 * TTL);
}

/* The others come back long after the first. */
static void all_hosts_are_down(enum blow blow)
{
	hosts_each(host)
		host_strike(host, blow, host == hosts ? HOUR : HOUR + TTL / 2);
	pass(HOUR);
	act_release(holder(0, "l")->process);
	all_are_on_time();
	pass(2 * TTL);
}

static void lines_are_dated_right_after_an_outage(void)
{
	date_slack_ms = 500;
	hosts[2].wall_lead_ms += HOUR / MS;
	pass(TTL);
	all_sessions_are_lost();
	etcd_stalls();
	the_time_falls_back();
	a_host_mounts_again(BLOW_MOUNT);
	pass(2 * TTL);
	a_host_mounts_again(BLOW_MACHINE);
	pass(2 * TTL);
	host_strike(&hosts[2], BLOW_MACHINE, SECOND);
	all_are_on_time();
	pass(2 * TTL);
	old_batches_land_late();
	all_hosts_are_down(BLOW_MOUNT);
	all_hosts_are_down(BLOW_MACHINE);
}

void (*const host_stories[])(void) = {
	a_clone_is_no_reboot,
	lines_are_dated_right_after_an_outage,
	NULL,
};

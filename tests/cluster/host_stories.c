/* The rules 30 and 31, about cloned machines and the time of day. See story.h. */
#include "core/state/node.h"
#include "fs/log/replicated/machine.h"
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

/* The clone joins again before it has heard of its new id. */
static void a_clone_keeps_its_id_in_the_next_session(void)
{
	const uint64_t file = run_create(0, "kept");

	host_strike(&hosts[0], BLOW_PAUSE, SECOND);
	host_clone(&hosts[1], &hosts[0].config);
	run_create(1, "deaf");
	net.hosts[1].deaf = world.now + 2 * TTL;
	pass(2 * SECOND);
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
	uint64_t files[HOSTS];

	hosts_each(host) host_clone(host, &image);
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

void (*const host_stories[])(void) = {
	a_clone_is_no_reboot,
	NULL,
};

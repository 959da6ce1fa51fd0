/* Tests rules 45 and 46 in fs/cluster/README.md: short-lived hosts such as CI runners, and the files that they leave.
 * See story.h. */
#include "core/state/node.h"
#include "fs/cluster/machine/machine.h"
#include "story.h"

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

static struct process *opener(int host, uint64_t file)
{
	struct process *process = on(host);

	beats(host, 1);
	process->open = file;
	opens_count(&hosts[host]);
	return process;
}

static void opener_close(struct process *process)
{
	process->open = 0;
	opens_count(process->host);
	beats((int)(process->host - hosts), 1);
}

/* Its next mount follows at once. */
static void unmount(int host)
{
	const unsigned servers = hosts[host].servers;

	hosts[host].leaves = true;
	host_wake(&hosts[host]);
	await(TTL, hosts[host].servers > servers);
}

/* The host that is cut off meanwhile loads a checkpoint that has only the tombstone of a session that it knew. */
static void gone_hosts_leave_the_table(void)
{
	const struct session_id first = {hosts[1].membership.mount, hosts[1].membership.ordinal};

	net.hosts[2].cut = world.now + HOUR;
	net_unwatch(&hosts[2], true);
	pass(TTL + SECOND);
	for (int i = 0; i < 4 * GONE_KEPT; i++) {
		unmount(1);
		await(TTL, host_is(&hosts[1], CLUSTER_SERVING));
	}
	expect(observer->sessions.count <= GONE_KEPT + 5);
	expect(tombstone_find(observer, first) && observer->forgotten == 0);
	checkpoints_pass(3);
	compaction_passes();
	net.hosts[2].cut = 0;
	all_serve();
	expect(observer->epoch == 0);
	pass(6 * TTL);
	expect(!tombstone_find(observer, first) && observer->forgotten > 0);
}

static void the_files_of_an_ephemeral_host_end_with_it(void)
{
	const uint64_t lasting = run_create(1, "lasting");

	hosts[1].config.ephemeral = true;
	host_strike(&hosts[1], BLOW_MOUNT, 0);
	const uint64_t closed = run_create(1, "closed"), open = run_create(1, "open");
	struct process *reader = opener(0, open);

	pass(2 * TTL); /* the session of its earlier mount ends */
	expect(exists(closed));
	net.hosts[1].cut = world.now + 2 * TTL;
	await(2 * TTL, !exists(closed));
	pass(2 * TTL);
	all_serve();
	opener_close(reader);
	pass(TTL);
	expect(exists(open) && !node_find(observer->engine, open)->delete_pending);
	host_strike(&hosts[1], BLOW_MOUNT, 3 * TTL);
	await(2 * TTL, !exists(open));
	expect(exists(lasting));
	all_serve();
}

static uint32_t files_free(void)
{
	return change_room(observer->engine, 0, LIMIT_FILES).free;
}

static void a_removed_file_counts_only_while_it_is_open(void)
{
	const uint32_t before = files_free();
	const uint64_t file = file_create();
	struct process *reader = opener(1, file);

	host_strike(&hosts[2], BLOW_PAUSE, TTL / 2);
	succeeds(act_change(on(0), RECORD_REMOVE, "f"));
	await(SECOND, files_free() == before - 1);
	opener_close(reader);
	expect(exists(file) && files_free() == before);
}

static void idle_hosts_with_a_long_ttl_report_soon(void)
{
	hosts_grow(5);
	for (int host = 0; host < 5; host++) {
		hosts[host].config.card.ttl_ms = HOUR / MS;
		unmount(host);
		all_serve();
	}
	const uint64_t file = run_create(1, "pid");

	pass(TTL);
	hosts[1].config.card.boot++;
	unmount(1);
	await(TTL, !exists(file));
}

static void files_do_not_wait_for_absent_hosts(void)
{
	the_files_of_an_ephemeral_host_end_with_it();
	a_removed_file_counts_only_while_it_is_open();
	idle_hosts_with_a_long_ttl_report_soon();
}

void (*const runner_stories[])(void) = {
	gone_hosts_leave_the_table,
	files_do_not_wait_for_absent_hosts,
	NULL,
};

/* Tests rules 42 and 43 in fs/cluster/README.md: when a host joins, only the three hosts with the oldest sessions (the
 * elders) respond with a batch, and the other hosts make no needless commits. See story.h. */
#include "fs/cluster/checks/checks.h"
#include "story.h"

/* Returns the host whose session has this place among the live ones. */
static struct host *ranked(int rank)
{
	sessions_each(session, observer)
		hosts_each(host)
			if (session_of(host) == session && rank-- == 0)
				return host;
	must(false, "there are too few sessions");
	return NULL;
}

static int index_of(const struct host *host)
{
	return (int)(host - hosts);
}

/* Waits until each host has one session, and no other is left. */
static void all_settle(void)
{
	pass(3 * TTL);
	all_serve();
}

/* Returns the number of batches in the sessions from rank `first` to before `end`. */
static uint64_t batches_of(int first, int end)
{
	uint64_t sum = 0;

	while (first < end)
		sum += session_of(ranked(first++))->serial;
	return sum;
}

/* The host comes back after `time` without its audit log, so it cannot notice a restore. */
static void newcomer_make(struct host *host, uint64_t time)
{
	host->synced = (struct chain_head){0};
	host_strike(host, BLOW_MACHINE, time);
}

/* The join may make a checkpoint due. The elders confirm that later, so their batches are counted before. */
static void only_elders_answer(void)
{
	hosts_grow(6);
	pass(100 * MS);
	const uint64_t before = batches_of(ELDERS, 6), elders = batches_of(0, ELDERS);

	hosts_grow(7);
	expect(batches_of(0, ELDERS) == elders + ELDERS);
	pass(100 * MS);
	expect(batches_of(ELDERS, 6) == before);
}

/* The last elder gets a moment to report a restore. */
static void a_dead_host_delays_no_newcomer(int rank)
{
	struct host *newcomer = ranked(HOSTS - 1);

	host_strike(ranked(rank), BLOW_MACHINE, 2 * TTL);
	newcomer_make(newcomer, 0);
	pass(200 * MS);
	expect(rank >= ELDERS || !host_is(newcomer, CLUSTER_SERVING));
	await(SECOND / 2, host_is(newcomer, CLUSTER_SERVING));
	all_settle();
}

static void a_twin_answers_its_clone(void)
{
	struct host *twin = ranked(ELDERS), *clone = ranked(ELDERS + 1);

	beats(index_of(twin), 1);
	host_clone(clone, &twin->config);
	await(SECOND / 4, host_said(clone, "has a new id"));
	all_settle();
}

/* After a restore, these hosts would see the same: the silent one may have holds that the log has lost. */
static void a_later_session_is_no_witness(void)
{
	hosts_each(host)
		if (host != hosts)
			host_strike(host, BLOW_MOUNT, 3 * TTL);
	pass(2 * TTL);
	net.hosts[0].cut = world.now + 2 * TTL;
	host_strike(&hosts[1], BLOW_MOUNT, 0);
	await(SECOND, host_is(&hosts[1], CLUSTER_SERVING));
	newcomer_make(&hosts[2], 0);
	pass(TTL / 4);
	expect(!host_is(&hosts[2], CLUSTER_SERVING));
	all_settle();
}

/* The oldest host has missed the grant that the restore takes away. It is the only one that reaches etcd afterwards. */
static void one_blind_elder_is_not_believed(void)
{
	const struct host *oldest = ranked(0);
	struct host *newcomer = ranked(HOSTS - 1);
	const int owner = index_of(ranked(ELDERS));

	/* The sessions of the other two elders are going to end seconds apart. */
	net.hosts[index_of(ranked(1))].cut = world.now + 2 * TTL;
	pass(3 * SECOND);
	newcomer_make(newcomer, SECOND);
	beats(index_of(ranked(2)), 1);
	beats(index_of(oldest), 1);
	pass(10 * MS);
	const struct backup backup = {.revision = store.revision, .compacted = store.compacted};

	net.hosts[index_of(oldest)].cut = world.now + SECOND / 2;
	net_unwatch(&hosts[index_of(oldest)], true);
	const struct request *hold = holder(owner, "a");

	hosts_each(host)
		if (host != oldest && host != newcomer)
			net.hosts[index_of(host)].cut = world.now + 2 * TTL;
	pass(10 * MS);
	store_restore(backup);
	hosts_each(host)
		net_unwatch(host, host != oldest);
	holder(index_of(newcomer), "a");
	expect(hold->lost);
}

static void elders_answer_a_joiner(void)
{
	only_elders_answer();
	a_dead_host_delays_no_newcomer(ELDERS);
	a_dead_host_delays_no_newcomer(0);
	a_later_session_is_no_witness();
	a_twin_answers_its_clone();
	one_blind_elder_is_not_believed();
}

static void a_waiter_reads_instead_of_committing(void)
{
	const struct request *hold = holder(0, "a");
	const struct request *wait = waiter(ELDERS, "a");
	const uint64_t before = batches_of(ELDERS, HOSTS);

	pass(2 * SECOND);
	expect(batches_of(ELDERS, HOSTS) == before);
	beats(ELDERS, 1);
	pass(10 * MS);
	net_unwatch(&hosts[ELDERS], true);
	act_release(hold->process);
	await(SECOND, wait->done);
	act_release(wait->process);
	pass(100 * MS);
}

static void elders_confirm_a_checkpoint(void)
{
	const int64_t version = store_get(POINTER_KEY).version;
	const uint64_t before = batches_of(ELDERS + 1, HOSTS);

	await(TTL, (beats(ELDERS, 1), store_get(POINTER_KEY).version > version + 1));
	expect(batches_of(ELDERS + 1, HOSTS) == before);
}

/* A faulty host commits until it has to write a checkpoint, which only the other faulty ones would confirm. */
static void checkpoint_in_dispute(struct host *host)
{
	await(TTL, chains_differ(host->cluster));
	pass(10 * MS); /* the elders vote */
	for (const uint64_t count = observer->checkpoint.count;
		chains_differ(host->cluster) && observer->checkpoint.count == count;) {
		SERVER(host, commit_urge(host->cluster, 0));
		host_wake(host);
		pass(2 * MS);
	}
}

/* The hosts from rank `first` to before `end` get the same fault. They leave, and no other host does. */
static void faulty_hosts_leave(int first, int end)
{
	const int healthy = index_of(ranked(first ? 0 : HOSTS - 1));
	bool faulty[HOSTS_MAX] = {0};

	for (int rank = first; rank < end; rank++) {
		corrupt(ranked(rank));
		faulty[index_of(ranked(rank))] = true;
	}
	const struct request *hold = holder(healthy, "a");

	if (end - first > 1)
		checkpoint_in_dispute(ranked(first));
	hosts_each(host)
		await(TTL, !faulty[index_of(host)] || host_is(host, CLUSTER_ENDED));
	act_release(holder(healthy, "b")->process);
	hosts_each(host)
		expect(faulty[index_of(host)] || host_is(host, CLUSTER_SERVING));
	expect(!hold->lost);
	act_release(hold->process);
}

static void ended_hosts_mount_again(void)
{
	hosts_each(host)
		if (host_is(host, CLUSTER_ENDED))
			host_strike(host, BLOW_MOUNT, 0);
	all_settle();
}

static void one_faulty_host_needs_no_vote_of_all(int rank)
{
	const uint64_t before = batches_of(ELDERS + 1, HOSTS);

	faulty_hosts_leave(rank, rank + 1);
	expect(batches_of(ELDERS + 1, HOSTS) == before);
	ended_hosts_mount_again();
}

/* Returns just after a checkpoint was due, so that the next one comes after the first votes. */
static void checkpoint_await(void)
{
	for (const uint64_t count = observer->checkpoint.count;
		observer->checkpoint.count == count;)
		beats(0, 1);
	pass(100 * MS);
}

static void other_hosts_commit_only_for_a_reason(void)
{
	hosts_grow(7);
	a_waiter_reads_instead_of_committing();
	elders_confirm_a_checkpoint();
	one_faulty_host_needs_no_vote_of_all(ELDERS);
	one_faulty_host_needs_no_vote_of_all(1);
	for (int count = 2; count <= ELDERS; count++) {
		checkpoint_await();
		faulty_hosts_leave(0, count);
		ended_hosts_mount_again();
	}
}

void (*const quiet_stories[])(void) = {
	elders_answer_a_joiner,
	other_hosts_commit_only_for_a_reason,
	NULL,
};

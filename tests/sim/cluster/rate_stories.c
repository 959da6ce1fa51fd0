/* Tests rules 54 and 55 in fs/cluster/README.md: requests share commits, and a compaction leaves etcd's recent history
 * for other programs. See story.h. */
#include "story.h"

#define MOMENT (MS / 10) /* a host reacts within it */

static unsigned commits_sent(void)
{
	return net.hosts[0].calls[ETCD_TXN];
}

/* Returns as soon as the request has its answer. */
static struct request *answered(struct request *request)
{
	await(100 * MS, request->done);
	return request;
}

static struct request *claim(struct process *process, const char *name)
{
	return ask(process, EVENT_ACQUIRE, name);
}

/* Whatever a lone process asks after a grant is sent at once. */
static void a_lone_process_never_waits(void)
{
	static const enum event_kind kinds[] = {EVENT_TICK, EVENT_ACQUIRE};
	static const char *const names[][2] = {{"a", "b"}, {"c", "d"}};

	for (size_t i = 0; i < COUNT(kinds); i++) {
		pass(10 * MS);
		answered(claim(on(0), names[i][0]));
		const unsigned before = commits_sent();
		struct request *next = ask(on(0), kinds[i], names[i][1]);

		pass(MOMENT);
		expect(commits_sent() == before + 1);
		succeeds(next);
	}
}

/* Four processes are answered together. They come back one by one, and still share a commit. */
static void a_batch_waits_for_those_just_answered(void)
{
	static const char *const names[] = {"e", "f", "g", "h"};
	struct request *holds[COUNT(names)];

	pass(10 * MS);
	for (size_t i = 0; i < COUNT(names); i++)
		holds[i] = claim(on(0), names[i]);
	answered(holds[0]);
	const unsigned before = commits_sent();

	for (size_t i = 0; i < COUNT(names); i++) {
		expect(holds[i]->done && commits_sent() == before);
		act_release(holds[i]->process);
		holds[i] = claim(holds[i]->process, names[i]);
		pass(MOMENT);
	}
	expect(commits_sent() == before + 1);
	succeeds(holds[0]);
}

/* Releases a lock that another process waits for, and claims it again. Returns true if the release was sent first. */
static bool hands_over_at_once(struct request **hold)
{
	const unsigned before = commits_sent();

	act_release((*hold)->process);
	pass(MOMENT);
	const bool sent = commits_sent() > before;

	*hold = claim((*hold)->process, "z");
	pass(20 * MS);
	return sent;
}

static void a_release_waits_only_among_processes_that_return(void)
{
	struct request *first = holder(0, "z"), *second = waiter(0, "z");

	expect(hands_over_at_once(&first));
	expect(second->done && !hands_over_at_once(&second));
	expect(first->done);
	act_release(first->process); /* it does not return, and the lock still passes on */
	answered(second);
}

static void commits_gather_requests(void)
{
	net.slow = 2 * MS;
	beats(0, 5);
	a_lone_process_never_waits();
	a_batch_waits_for_those_just_answered();
	a_release_waits_only_among_processes_that_return();
	net.slow = 0;
}

/* Under a steady load etcd is compacted again and again, but never up to a revision of the last seconds. */
static void a_compaction_spares_the_last_seconds(void)
{
	const int64_t first = store.revision;
	int64_t revisions[4] = {first, first, first, first}; /* of the last seconds */

	for (size_t second = 0; second < 12; second++) {
		const uint64_t end = world.now + SECOND;

		beats(0, 100);
		pass(end - world.now);
		expect(store.compacted <= revisions[second % COUNT(revisions)] + 1);
		revisions[second % COUNT(revisions)] = store.revision;
	}
	expect(store.compacted > first + 400);
}

static void a_compaction_hurries(void)
{
	const int64_t before = store.revision;

	beats(0, 300);
	expect(store.compacted > before);
}

static void no_compaction_comes(void)
{
	const int64_t before = store.compacted;

	beats(0, 300);
	compaction_passes();
	expect(store.compacted == before);
}

/* Fills this share of etcd's quota, and waits until the hosts know it and have ended their compactions. */
static void etcd_fill(unsigned percent)
{
	store.ballast = store.quota / 100 * percent;
	compaction_passes();
}

/* Fills this share of etcd's quota, and returns as soon as h0 knows it. */
static void etcd_grows_to(unsigned percent)
{
	store.ballast = store.quota / 100 * percent;
	await(TTL, cluster_figures(hosts[0].cluster).used > store.ballast);
}

static void key_delete(const char *key)
{
	store_apply(&(struct etcd_call){.kind = ETCD_TXN, .changes = {{.key = key}}});
}

static const char stray[] = LOG_KEY "/0000000000000001.0000000000000000";

/* Another program uses many revisions before the first checkpoint, and the cluster never compacts. */
static void the_first_trim_reaches_the_first_entry(void)
{
	store_plant(stray);
	for (int i = 0; i < 5000; i++)
		store_plant("other/busy");
	checkpoints_pass(20);
	expect(!store_get(stray).version);
	key_delete("other/busy");
}

/* etcd visits all deleted keys of a range, so a deletion reaches far back only after a compaction. */
static void a_trim_stays_short_until_a_compaction(void)
{
	etcd_fill(0);
	checkpoints_pass(1);
	store_plant(stray);
	checkpoints_pass(20);
	expect(store_get(stray).version && store_entries() < 1000);
	etcd_fill(80);
	checkpoints_pass(20);
	expect(!store_get(stray).version);
}

static void compactions_spare_other_programs(void)
{
	static const char *const others[] = {"/registry/pods", "lokt", "lokt0", "other/config"};

	the_first_trim_reaches_the_first_entry();
	a_compaction_spares_the_last_seconds();
	etcd_fill(33);
	a_compaction_hurries();
	etcd_fill(45);
	for (size_t i = 0; i < COUNT(others); i++) {
		store_plant(others[i]);
		no_compaction_comes();
		key_delete(others[i]);
	}
	a_compaction_hurries();
	store_plant(others[0]);
	etcd_fill(55);
	a_compaction_spares_the_last_seconds();
	etcd_fill(50);
	/* At this rate, writes would be refused before the five seconds are over. */
	etcd_grows_to(65);
	a_compaction_hurries();
	etcd_fill(80);
	a_compaction_hurries();
	a_trim_stays_short_until_a_compaction();
}

void (*const rate_stories[])(void) = {
	commits_gather_requests,
	compactions_spare_other_programs,
	NULL,
};

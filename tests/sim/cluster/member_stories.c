/* Tests rules 47 and 48 in fs/cluster/README.md: what hosts do when etcd's members disagree about the cluster's log or
 * about revision numbers. See story.h. */
#include <inttypes.h>
#include <stdio.h>

#include "fs/cluster/session/state.h"
#include "story.h"

/* Has h2 mount again. Returns its session so far. */
static struct session_id session_ends(void)
{
	const struct session_id id = {hosts[2].membership.mount, hosts[2].membership.ordinal};

	hosts[2].leaves = true;
	host_wake(&hosts[2]);
	await(TTL, !session_find(observer, id));
	pass(SECOND);
	all_serve();
	return id;
}

/* Appends a heartbeat of a session that has ended in this log. */
static void batch_lands(struct session_id sender, uint64_t sent_ns)
{
	struct batch batch = {.kind = BATCH_EVENTS,
		.sender = sender,
		.report = {.rules = hosts[0].config.settings.rules, .sent_ns = sent_ns}};
	char key[KEY_ROOM], value[LOG_HASH_LEN + 1];
	struct text bytes = {0};

	batch_pack(&(struct pack){.out = &bytes}, &batch);
	const uint64_t hash = hash_of((struct bytes){bytes.data, bytes.len});

	snprintf(value, sizeof(value), "#%016" PRIx64, hash);
	snprintf(key, sizeof(key), LOG_KEY "/%016" PRIx64 ".%s", store.revision, value + 1);
	store_apply(&(struct etcd_call){.kind = ETCD_TXN,
		.changes = {{.key = LOG_KEY, .value = value, .len = LOG_HASH_LEN},
			{.key = key, .value = bytes.data, .len = bytes.len}}});
	text_finish(&bytes);
	pass(TTL / SIGNS);
}

static void hosts_stop_while_another_log_goes_on(void)
{
	const struct session_id first = session_ends(), second = session_ends();
	const struct request *hold = holder(0, "a");
	struct request *wait = waiter(1, "a");

	batch_lands(first, 1); /* late copies */
	batch_lands(first, 2);
	batch_lands(first, host_clock(&hosts[2]));
	batch_lands(second, host_clock(&hosts[2]));
	expect(!hold->lost);
	store.split = true;
	for (int i = 0; i < 3 * SIGNS; i++) {
		batch_lands(first, host_clock(&hosts[2]));
		expect(hold->lost && !wait->done && host_said(&hosts[2], "members differ"));
	}
	succeeds(wait);
}

static void all_load_after_a_shift(int64_t by)
{
	checkpoints_pass(12);
	hosts_each(host)
		host_strike(host, BLOW_MACHINE, SECOND);
	pass(SECOND / 2);
	store_shift(by);
	all_serve();
	ends(ask(on(1), EVENT_ACQUIRE, "l@try"), ERR_WOULD_WAIT);
}

static void a_checkpoint_loads_at_other_revisions(void)
{
	succeeds(act_lease(on(0), "l@ttl=1m"));
	all_load_after_a_shift(3);
	all_load_after_a_shift(-3);
	all_load_after_a_shift(-200); /* to before the checkpoint */
	checkpoints_pass(12);
}

void (*const member_stories[])(void) = {
	hosts_stop_while_another_log_goes_on,
	a_checkpoint_loads_at_other_revisions,
	NULL,
};

/* The rules 47 and 48, about members of etcd that differ. See story.h. */
#include <inttypes.h>
#include <stdio.h>

#include "fs/log/replicated/replica.h"
#include "story.h"

/* Appends a heartbeat of a session that lives only in another member's log. */
static void foreign_batch_lands(uint64_t mount)
{
	struct batch batch = {.kind = BATCH_EVENTS,
		.sender = {mount, 1},
		.report = {.rules = hosts[0].config.settings.rules, .sent_ns = world.now}};
	char key[KEY_ROOM], value[LOG_HASH_LEN + 1];
	struct text bytes = {0};

	batch_pack(&(struct pack){.out = &bytes}, &batch);
	const uint64_t hash = hash_of((struct bytes){bytes.data, bytes.len});

	snprintf(value, sizeof(value), "#%016" PRIx64, hash);
	snprintf(key, sizeof(key), LOG_KEY "/%016" PRIx64 ".%s", store.revision, value + 1);
	store_apply(&(struct etcd_call){ETCD_TXN,
		.changes = {{LOG_KEY, value, LOG_HASH_LEN}, {key, bytes.data, bytes.len}}});
	text_finish(&bytes);
	pass(TTL / SIGNS);
}

static void hosts_stop_while_another_log_goes_on(void)
{
	const struct request *hold = holder(0, "a");
	struct request *wait = waiter(1, "a");

	foreign_batch_lands(2);
	foreign_batch_lands(4);
	expect(!hold->lost);
	store.forked = true;
	for (int i = 0; i < 3 * SIGNS; i++) {
		foreign_batch_lands(2);
		expect(hold->lost && !wait->done && host_said(&hosts[2], "members differ"));
	}
	succeeds(wait);
}

static void a_checkpoint_loads_at_other_revisions(void)
{
	succeeds(act_lease(on(0), "l@ttl=1m"));
	for (int shift = -3; shift <= 3; shift += 6) {
		checkpoints_pass(12);
		hosts_each(host) host_strike(host, BLOW_MACHINE, SECOND);
		pass(SECOND / 2);
		store_shift(shift);
		all_serve();
		ends(ask(on(1), EVENT_ACQUIRE, "l@try"), ERR_WOULD_WAIT);
	}
}

void (*const member_stories[])(void) = {
	hosts_stop_while_another_log_goes_on,
	a_checkpoint_loads_at_other_revisions,
	NULL,
};

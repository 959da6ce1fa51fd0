/* Tests rule 68 in fs/cluster/README.md: pools with named slots work across hosts. See story.h. */
#include "story.h"

static void declare(enum record_kind kind, const char *file)
{
	succeeds(act_declare(on(0), kind, file));
}

static void release(struct request *request)
{
	act_release(succeeds(request)->process);
	pass(10 * MS);
}

static void a_waiter_holds_back_what_it_needs(void)
{
	struct request *first = holder(0, "w.1"), *second = waiter(1, "w.1"), *any = holder(2, "w");
	struct request *two = waiter(0, "w@take=2"), *late = waiter(1, "w");
	struct request *third = waiter(2, "w.3");

	checkpoints_pass(2);
	host_strike(&hosts[1], BLOW_SERVER, 0);
	pass(SECOND);
	release(any);
	release(first);
	release(two);
	release(second);
	release(late);
	release(third);
}

static void a_group_holds_back_one_slot(void)
{
	struct request *plain = holder(0, "y"), *group = waiter(1, "w+y");

	release(holder(2, "w@take=2"));
	release(plain);
	release(group);
}

static void only_slots_in_service_are_chosen(void)
{
	struct request *request, *last;

	succeeds(act_freeze(on(0), "w.1", 3600000));
	declare(RECORD_REMOVE, "w.2");
	ends(ask(on(1), EVENT_ACQUIRE, "w@take=2"), ERR_FROZEN);
	ends(ask(on(1), EVENT_ACQUIRE, "w.2"), ERR_FROZEN);
	request = waiter(1, "w@take=2,frozen=wait");
	last = holder(2, "w");
	declare(RECORD_CREATE, "w.2");
	succeeds(act_unfreeze(on(0), "w.1"));
	release(request);
	release(last);
}

static void a_slot_passes_on_after_an_outage(void)
{
	struct request *lost = holder(1, "z@take=2"), *next = waiter(2, "z");

	net.hosts[1].cut = world.now + 2 * TTL;
	succeeds(next);
	expect(lost->lost);
	pass(2 * TTL);
	all_serve();
	release(lost);
	release(next);
}

/* The first lease with the label is not the one that the last request renews. */
static void leases_share_a_label(void)
{
	struct request *two = succeeds(act_lease(on(0), "w@take=2,ttl=2s"));
	struct request *one = act_again(on(1), two), *again;

	strcpy(one->spec.names, "w.3");
	one->spec.take = 1;
	again = act_reenter(on(2), succeeds(one));
	strcpy(again->spec.names, "w");
	expect(succeeds(again)->answer.token == one->answer.token);
	pass(3 * SECOND);
}

static void all_hosts_share_named_slots(void)
{
	acts_named = true;
	while (named_missing())
		declare(RECORD_CREATE, named_missing());
	a_waiter_holds_back_what_it_needs();
	a_group_holds_back_one_slot();
	only_slots_in_service_are_chosen();
	a_slot_passes_on_after_an_outage();
	leases_share_a_label();
}

void (*const named_stories[])(void) = {
	all_hosts_share_named_slots,
	NULL,
};

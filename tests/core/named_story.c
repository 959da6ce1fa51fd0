/* Tests the queue of a pool with named slots. */
#include <stdio.h>
#include <string.h>

#include "core/rules/arrival.h"
#include "core/rules/hosts.h"
#include "harness/declared_deed.h"
#include "harness/deed.h"
#include "harness/replicas.h"

/* Returns a world with the pool gpu, whose slots are 0, 1 and 2. */
static struct world *world_of_three(void)
{
	struct world *w = world_create();

	CHECK_EQUAL(declares(w, "gpu@slots=named", 0666), OK);
	declares(w, "gpu.0", 0666);
	declares(w, "gpu.1", 0666);
	declares(w, "gpu.2", 0666);
	return w;
}

/* Returns the names of a request's hold, or "" while it has none. */
static const char *names_of(const struct world *w, uint64_t id)
{
	static struct record hold;

	return engine_hold(w->engine, w->requests[id - 1].id, &hold) ? hold.names : "";
}

static void a_hold_has_the_pool_and_its_slots(void)
{
	struct world *w = world_of_three();

	CHECK_STRING(names_of(w, opens(w, "alice", "gpu.1")), "gpu+gpu.1");
	CHECK_STRING(names_of(w, opens(w, "bob", "gpu+zip@take=2")), "gpu+gpu.0+gpu.2+zip");
	CHECK(log_has(w, "\"pools\":\"gpu\""));
	CHECK(status_has(w, "\"slot_names\":{\"gpu\":[\"0\",\"2\"]}"));
	CHECK(got(w, opens(w, "carol", "gpu@try"), ERR_WOULD_WAIT));
	world_destroy(w);
}

static void a_break_delays_no_other_slot(void)
{
	struct world *w = world_of_three();

	takes(w, "alice", "gpu.0", "1h");
	CHECK(got(w, breaks(w, "root", "gpu.0", 1), OK));
	const uint64_t other = opens(w, "bob", "gpu.1");

	CHECK(got(w, other, OK));
	CHECK_EQUAL(host_grant_due_ns(w->engine, other), 0);
	world_destroy(w);
}

static void a_waiter_holds_back_only_what_it_needs(void)
{
	struct world *w = world_of_three();
	const uint64_t first = opens(w, "alice", "gpu.0"), same = opens(w, "bob", "gpu.0");
	const uint64_t any = opens(w, "carol", "gpu"), two = opens(w, "dave", "gpu@take=2");

	CHECK_STRING(names_of(w, any), "gpu+gpu.1");
	CHECK(got(w, opens(w, "erin", "gpu@try"), ERR_WOULD_WAIT));
	CHECK(got(w, opens(w, "erin", "gpu.2@try"), ERR_WOULD_WAIT));
	closes_id(w, first);
	CHECK_STRING(names_of(w, same), "gpu+gpu.0");
	CHECK(pending(w, two));
	closes_id(w, any);
	CHECK_STRING(names_of(w, two), "gpu+gpu.1+gpu.2");
	world_destroy(w);
}

static void all_requests_share_one_queue(void)
{
	struct world *w = world_of_three();
	const uint64_t first = opens(w, "alice", "gpu.0");

	opens(w, "alice", "gpu@take=2");
	const uint64_t any = opens(w, "bob", "gpu"), same = opens(w, "carol", "gpu.0");
	const uint64_t last = opens(w, "dave", "gpu");

	closes_id(w, first);
	CHECK(got(w, any, OK) && pending(w, same));
	closes_id(w, any);
	CHECK(got(w, same, OK) && pending(w, last));
	world_destroy(w);
}

static void a_grant_prefers_a_slot_for_which_nobody_waits(void)
{
	struct world *w = world_of_three();
	const uint64_t all = opens(w, "alice", "gpu@take=3");
	const uint64_t any = opens(w, "bob", "gpu"), same = opens(w, "carol", "gpu.0");

	closes_id(w, all);
	CHECK_STRING(names_of(w, any), "gpu+gpu.1");
	CHECK_STRING(names_of(w, same), "gpu+gpu.0");
	world_destroy(w);
}

/* The file `gpu.0@overdue=1h` sorts after `gpu.0-b`, but the name `gpu.0` comes first. */
static void the_first_slot_is_the_first_by_name(void)
{
	struct world *w = world_of_three();

	redeclares(w, "gpu.0", "gpu.0@overdue=1h");
	declares(w, "gpu.0-b", 0666);
	CHECK_STRING(names_of(w, opens(w, "alice", "gpu")), "gpu+gpu.0");
	CHECK_STRING(names_of(w, opens(w, "alice", "gpu")), "gpu+gpu.0-b");
	world_destroy(w);
}

static void a_new_or_thawed_slot_goes_to_a_waiter(void)
{
	struct world *w = world_of_three();

	freezes(w, "root", "gpu.0", "1s");
	CHECK_STRING(names_of(w, opens(w, "alice", "gpu@take=2")), "gpu+gpu.1+gpu.2");
	const uint64_t first = opens(w, "bob", "gpu"), second = opens(w, "carol", "gpu");

	declares(w, "gpu.3", 0666);
	CHECK_STRING(names_of(w, first), "gpu+gpu.3");
	advance(w, 1000);
	CHECK_STRING(names_of(w, second), "gpu+gpu.0");
	world_destroy(w);
}

static void too_few_slots_are_like_a_freeze(void)
{
	struct world *w = world_of_three();
	const uint64_t held = opens(w, "alice", "gpu.0"), all = opens(w, "bob", "gpu@take=3");

	freezes(w, "root", "gpu.0", "1s");
	CHECK(got(w, all, ERR_FROZEN) && log_has(w, "\"reason\":\"frozen\""));
	CHECK(got(w, opens(w, "bob", "gpu.9"), ERR_FROZEN));
	CHECK(got(w, opens(w, "bob", "gpu@take=3,frozen=wait,try"), ERR_WOULD_WAIT));
	const uint64_t patient = opens(w, "bob", "gpu@take=3,frozen=wait");
	const uint64_t passing = opens(w, "carol", "gpu");

	CHECK_STRING(names_of(w, passing), "gpu+gpu.1");
	closes_id(w, held);
	closes_id(w, passing);
	CHECK(pending(w, patient));
	advance(w, 1000);
	CHECK(got(w, patient, OK));
	world_destroy(w);
}

static void a_job_keeps_a_slot_that_is_out(void)
{
	struct world *w = world_of_three();
	const uint64_t hold = opens(w, "alice", "gpu@take=2"), same = opens(w, "bob", "gpu.1");

	freezes(w, "root", "gpu.0", "1h");
	CHECK_EQUAL(undeclares(w, "gpu.1"), OK);
	gives(w, "gpu.2", "root", 0664);
	CHECK(got(w, same, ERR_FROZEN));
	CHECK_STRING(names_of(w, hold), "gpu+gpu.0+gpu.1");
	CHECK(status_has(w, "{\"name\":\"0\",\"token\":1,\"out\":\"frozen\",\"freeze\":{"));
	CHECK(status_has(w, "{\"name\":\"2\",\"out\":\"restricted\"}"));
	CHECK(status_has(w, "{\"name\":\"1\",\"token\":1,\"out\":\"undeclared\"}"));
	CHECK(status_has(w, "\"slot_of\":\"gpu\",\"out\":\"undeclared\""));
	CHECK(got(w, opens(w, "bob", "gpu"), ERR_FROZEN));
	world_destroy(w);
}

static void a_slot_admits_all_whom_the_pool_admits(void)
{
	struct world *w = world_of_three();

	gives(w, "gpu@slots=named", "alice", 0664);
	gives(w, "gpu.0", "root", 0664);
	gives(w, "gpu.1", "alice", 0644);
	gives(w, "gpu.2", "alice", 0664);
	CHECK_STRING(names_of(w, opens(w, "maria", "gpu")), "gpu+gpu.2");
	CHECK(got(w, opens(w, "maria", "gpu@try"), ERR_WOULD_WAIT));
	world_destroy(w);
}

static void a_slot_that_is_out_can_be_asked_for_by_name(void)
{
	struct world *w = world_wary(world_of_three());

	gives(w, "gpu@slots=named", "root", 0664);
	gives(w, "gpu.0", "bob", 0644);
	freezes(w, "root", "gpu.1@label=repair", "1h");
	CHECK(got(w, opens(w, "bob", "gpu"), ERR_DECLARED));
	CHECK(got(w, opens(w, "bob", "gpu.0@take=2"), ERR_DECLARED));
	CHECK(got(w, opens(w, "maria", "gpu.0"), ERR_DECLARED));
	CHECK_STRING(names_of(w, opens(w, "root", "gpu@ignore=repair")), "gpu+gpu.2");
	CHECK(pending(w, opens(w, "maria", "gpu")));
	CHECK_STRING(names_of(w, opens(w, "bob", "gpu.0")), "gpu+gpu.0");
	CHECK_STRING(names_of(w, opens(w, "root", "gpu.1@ignore=repair")), "gpu+gpu.1");
	world_destroy(w);
}

static void a_pass_leads_through_a_freeze_of_the_pool(void)
{
	struct world *w = world_of_three();

	freezes(w, "root", "gpu*@label=repair", "1h");
	CHECK(got(w, opens(w, "alice", "gpu.0"), ERR_FROZEN));
	CHECK(pending(w, opens(w, "alice", "gpu.0@frozen=wait")));
	CHECK(pending(w, opens(w, "bob", "gpu@take=3,frozen=wait")));
	CHECK_STRING(names_of(w, opens(w, "root", "gpu@ignore=repair")), "gpu+gpu.0");
	world_destroy(w);
}

/* Creates or removes a declaration. The tick that follows has not come yet. */
static void changes_without_tick(struct world *w, enum record_kind kind, const char *file)
{
	struct change change = {.type = NODE_FILE, .mode = 0666, .at = in_declared(file)};
	char owner[OWNER_MAX + 1];
	struct event event = {.kind = EVENT_CHANGE,
		.now = w->now,
		.record = kind,
		.change = &change,
		.who = actor_of("root", owner)};

	event.id = request_add(w, &event, "root", "file");
	engine_step(w->engine, &event, &w->fx);
	world_flush(w);
	CHECK(got(w, event.id, OK));
}

static void a_slot_is_not_granted_after_the_line_that_retires_it(void)
{
	struct world *w = world_of_three();

	opens(w, "alice", "gpu@take=3");
	const uint64_t waiter = opens(w, "bob", "gpu");

	changes_without_tick(w, RECORD_CREATE, "gpu.3");
	changes_without_tick(w, RECORD_REMOVE, "gpu.3");
	world_tick(w);
	CHECK(pending(w, waiter));
	world_destroy(w);
}

static void take_applies_to_each_pool(void)
{
	struct world *w = world_of_three();

	declares(w, "db@slots=named", 0666);
	declares(w, "db.a", 0666);
	declares(w, "db.b", 0666);
	CHECK_STRING(names_of(w, opens(w, "alice", "gpu.2+db+deploy@take=2")),
		"db+db.a+db.b+deploy+gpu+gpu.0+gpu.2");
	CHECK(log_has(w, "\"pools\":\"db+gpu\"") && !log_has(w, "\"take\""));
	CHECK(got(w, opens(w, "bob", "deploy@try"), ERR_WOULD_WAIT));
	world_destroy(w);
}

static void options_that_do_not_suit_are_refused(void)
{
	struct world *w = world_of_three();

	CHECK(got(w, opens(w, "alice", "deploy@take=2,overdue=1h"), ERR_INVALID));
	CHECK(!log_has(w, "deploy"));
	CHECK(got(w, opens(w, "alice", "gpu@slots=3"), ERR_INVALID));
	CHECK(got(w, opens(w, "alice", "gpu.0@shared"), ERR_INVALID));
	CHECK(got(w, takes(w, "alice", "deploy+gpu@every=1h", "1h"), ERR_INVALID));
	CHECK(log_has(w, "\"reason\":\"slots\""));
	world_destroy(w);
}

/* Declares a slot whose name has 100 bytes and ends with `last`. */
static void declares_long(struct world *w, int last)
{
	char name[NAME_MAX_LEN + 1];

	snprintf(name, sizeof(name), "gpu.x%095d", last);
	CHECK_EQUAL(declares(w, name, 0666), OK);
}

static void the_names_of_a_hold_must_fit(void)
{
	struct world *w = world_of_three();
	struct spec spec;
	char owner[OWNER_MAX + 1];
	struct event event = {.kind = EVENT_ACQUIRE,
		.spec = spec_of("gpu.0", &spec),
		.who = actor_of("alice", owner)};

	CHECK(got(w, opens(w, "alice", "gpu@take=4294967295,frozen=wait"), ERR_TOO_LONG));
	for (int i = 0; i < 3; i++)
		declares_long(w, i);
	CHECK(got(w, opens(w, "alice", "gpu@take=6"), ERR_TOO_LONG));
	snprintf(spec.names, sizeof(spec.names), "%0123d+%0124d+gpu.0", 0, 1);
	event.id = request_add(w, &event, "alice", "gpu.0");
	world_step(w, &event);
	CHECK(got(w, event.id, ERR_TOO_LONG));
	CHECK_EQUAL(engine_totals(w->engine).names, 0);
	world_destroy(w);
}

static void the_chosen_slots_count_as_names(void)
{
	struct world *w = world_of_three();

	w->settings.limits.user[LIMIT_NAMES] = 3;
	world_configure(w);
	CHECK(got(w, opens(w, "alice", "gpu@take=3"), ERR_LIMIT));
	CHECK(got(w, opens(w, "alice", "gpu@take=2"), OK));
	world_destroy(w);
}

static void a_pool_or_a_deeper_name_is_no_slot(void)
{
	struct world *w = world_of_three();

	declares(w, "gpu.a@slots=2", 0666);
	declares(w, "gpu.b@slots=named", 0666);
	declares(w, "gpu.b.0", 0666);
	declares(w, "gpu.c*", 0666);
	CHECK_EQUAL(declares(w, "cpu*@slots=named", 0666), ERR_INVALID);
	CHECK(got(w, opens(w, "alice", "gpu@take=4"), ERR_FROZEN));
	CHECK_STRING(names_of(w, opens(w, "alice", "gpu.a@slots=2")), "gpu.a");
	CHECK_STRING(names_of(w, opens(w, "alice", "gpu.0.log")), "gpu.0.log");
	CHECK_STRING(names_of(w, opens(w, "alice", "gpu+gpu.b")), "gpu+gpu.0+gpu.b+gpu.b.0");
	world_destroy(w);
}

static void the_size_of_a_prefix_is_not_for_a_slot(void)
{
	struct world *w = world_of_three();

	CHECK_EQUAL(declares(w, "gp*@slots=4", 0666), OK);
	CHECK(got(w, opens(w, "alice", "gpu.9"), ERR_FROZEN));
	CHECK(got(w, opens(w, "alice", "gpu.9@slots=4"), ERR_INVALID));
	CHECK(got(w, opens(w, "alice", "gpu.9.log"), ERR_INVALID));
	CHECK_STRING(names_of(w, opens(w, "alice", "gpu")), "gpu+gpu.0");
	CHECK_STRING(names_of(w, opens(w, "alice", "gpu.1")), "gpu+gpu.1");
	CHECK_EQUAL(undeclares(w, "gpu.1"), OK);
	const uint64_t patient = opens(w, "bob", "gpu.9@frozen=wait");

	CHECK_EQUAL(declares(w, "gpu.9", 0666), OK);
	CHECK_STRING(names_of(w, patient), "gpu+gpu.9");
	world_destroy(w);
}

static void a_lock_in_use_keeps_its_role(void)
{
	struct world *w = world_of_three();
	const uint64_t plain = opens(w, "alice", "db.migrate"), slot = opens(w, "bob", "gpu");

	CHECK_EQUAL(declares(w, "db@slots=named", 0666), ERR_HELD);
	CHECK_EQUAL(undeclares(w, "gpu@slots=named"), ERR_HELD);
	CHECK_EQUAL(redeclares(w, "gpu@slots=named", "gpu"), ERR_HELD);
	CHECK_EQUAL(redeclares(w, "gpu.0", "gpu.0@slots=named"), ERR_HELD);
	CHECK_EQUAL(redeclares(w, "gpu@slots=named", "gpu@slots=named,overdue=1h"), OK);
	closes_id(w, plain);
	closes_id(w, slot);
	CHECK_EQUAL(declares(w, "db@slots=named", 0666), OK);
	CHECK_EQUAL(undeclares(w, "gpu@slots=named,overdue=1h"), OK);
	CHECK_STRING(names_of(w, opens(w, "bob", "gpu.0")), "gpu.0");
	world_destroy(w);
}

static void older_rules_have_no_such_pool(void)
{
	struct world *w = world_create();

	w->settings.rules = 6;
	world_configure(w);
	CHECK_EQUAL(declares(w, "gpu@slots=named", 0666), ERR_INVALID);
	CHECK(got(w, opens(w, "alice", "gpu@take=2"), ERR_INVALID));
	world_destroy(w);
}

static void a_label_has_one_lease_for_any_slot(void)
{
	struct world *w = world_of_three();

	CHECK(got(w, takes(w, "alice", "gpu@owner=ci", "1h"), OK));
	CHECK(got(w, takes(w, "alice", "gpu@owner=ci", "1h"), ERR_EXISTS));
	CHECK(got(w, takes(w, "alice", "gpu@owner=ci,reenter,ttl=1h", "1h"), OK));
	CHECK(got(w, takes(w, "alice", "gpu.0@owner=ci,reenter,ttl=1h", "1h"), OK));
	CHECK(got(w, takes(w, "alice", "gpu@owner=ci,reenter,ttl=1h,take=2", "1h"), ERR_EXISTS));
	CHECK_EQUAL(engine_totals(w->engine).leases, 1);
	CHECK(got(w, takes(w, "alice", "gpu.2@owner=ci", "1h"), OK));
	CHECK(got(w, removes(w, "alice", "gpu.0@owner=ci"), OK));
	CHECK(got(w, touches(w, "alice", "gpu@owner=ci", "2h"), OK));
	CHECK(got(w, removes(w, "alice", "gpu@owner=ci"), OK));
	CHECK_EQUAL(engine_totals(w->engine).leases, 0);
	world_destroy(w);
}

static void the_latest_request_is_found_under_the_pool(void)
{
	struct world *w = world_of_three();
	const uint64_t all = opens(w, "alice", "gpu@take=3");
	const uint64_t first = opens(w, "bob", "gpu@latest");

	opens(w, "bob", "gpu@latest");
	CHECK(got(w, first, ERR_SUPERSEDED));
	closes_id(w, all);
	CHECK_EQUAL(engine_newest(w->engine, "gpu", 1002).token, 2);
	CHECK_EQUAL(engine_newest(w->engine, "gpu+zip", 1002).token, 0);
	world_destroy(w);
}

static void an_interrupted_waiter_holds_nothing_back(void)
{
	struct world *w = world_of_three();
	const uint64_t two = opens(w, "alice", "gpu@take=2"),
		       waiter = opens(w, "bob", "gpu@take=2");
	const uint64_t one = opens(w, "carol", "gpu"), last = opens(w, "dave", "gpu@take=2");

	interrupted_id(w, waiter);
	CHECK(got(w, one, OK));
	const uint64_t again = opens(w, "bob", "gpu@take=2");

	closes_id(w, two);
	CHECK(got(w, again, OK) && pending(w, last));
	world_destroy(w);
}

static void a_broken_guard_keeps_only_its_slot(void)
{
	struct world *w = world_of_three();
	const uint64_t broken = opens(w, "alice/g", "gpu");

	CHECK(got(w, breaks(w, "root", "gpu.0", 1), OK));
	CHECK_STRING(names_of(w, opens(w, "bob", "gpu@take=2")), "gpu+gpu.1+gpu.2");
	const uint64_t try = opens(w, "carol", "gpu@try");

	CHECK(pending(w, try));
	closes_id(w, broken);
	CHECK_STRING(names_of(w, try), "gpu+gpu.0");
	world_destroy(w);
}

static void a_guard_that_was_broken_before_the_pool_frees_its_slot(void)
{
	struct world *w = world_create();
	const uint64_t broken = opens(w, "alice/g", "gpu.0");

	breaks(w, "root", "gpu.0", 1);
	CHECK_EQUAL(declares(w, "gpu@slots=named", 0666), OK);
	declares(w, "gpu.0", 0666);
	const uint64_t waiter = opens(w, "bob", "gpu");

	CHECK(pending(w, waiter));
	closes_id(w, broken);
	CHECK(got(w, waiter, OK));
	world_destroy(w);
}

static void a_try_waits_for_a_vacant_slot(void)
{
	struct world *w = world_of_three();

	opens(w, "alice", "gpu");
	opens(w, "bob", "gpu@take=2");
	world_orphan(w);
	world_step(w, &(struct event){.kind = EVENT_VACATE, .id = engine_replayed(1)});
	CHECK(got(w, opens(w, "carol", "gpu.1@try"), ERR_WOULD_WAIT));
	const uint64_t try = opens(w, "carol", "gpu@try");

	orphan_ends(w, engine_replayed(1));
	CHECK_STRING(names_of(w, try), "gpu+gpu.0");
	world_destroy(w);
}

static void an_unlogged_grant_frees_its_slots(void)
{
	struct world *w = world_of_three();

	log_fails(w);
	CHECK(got(w, opens(w, "alice", "gpu@take=2"), ERR_LOG));
	log_works(w);
	CHECK_STRING(names_of(w, opens(w, "bob", "gpu@take=3")), "gpu+gpu.0+gpu.1+gpu.2");
	world_destroy(w);
}

static void the_queue_survives_a_crash(void)
{
	struct world *w = world_of_three();
	const uint64_t first = opens(w, "alice", "gpu.1");
	const uint64_t all = opens(w, "bob", "gpu@take=3"), same = opens(w, "carol", "gpu.0");

	world_survive(w);
	CHECK_STRING(names_of(w, first), "gpu+gpu.1");
	CHECK(pending(w, all) && pending(w, same));
	/* The server dies after it has logged this, and before it has refused the waiter. */
	changes_without_tick(w, RECORD_REMOVE, "gpu.2");
	world_survive(w);
	CHECK(got(w, all, ERR_FROZEN) && got(w, same, OK));
	world_destroy(w);
}

/* One step cannot grant them all. */
static void a_crowd_gets_its_slots(void)
{
	struct world *w = cluster_create();
	char name[16];

	declares(w, "p@slots=named", 0666);
	for (int i = 0; i < 40; i++) {
		snprintf(name, sizeof(name), "p.%d", i);
		declares(w, name, 0666);
	}
	const uint64_t all = opens(w, "alice", "p@take=40");

	for (int i = 0; i < 41; i++)
		opens(w, "bob", i % 10 ? "p" : "p.7");
	cluster_rejoin(w, 1);
	closes_id(w, all);
	CHECK_EQUAL(w->pending, 4);
	cluster_destroy(w);
}

static void a_deadlock_needs_all_slots(void)
{
	struct world *w = world_of_three();

	w->settings.deadlock_ms = 500;
	world_configure(w);
	opens(w, "alice", "gpu@take=2");
	const uint64_t other = opens(w, "bob", "gpu"), third = opens(w, "alice", "gpu");

	advance(w, 5000);
	CHECK(pending(w, third));
	closes_id(w, other);
	const uint64_t fourth = opens(w, "alice", "gpu");

	advance(w, 500);
	CHECK(got(w, third, OK) && got(w, fourth, ERR_DEADLOCK));
	const uint64_t more = opens(w, "alice", "gpu@take=4,frozen=wait");

	advance(w, 5000);
	CHECK(pending(w, more));
	world_destroy(w);
}

/* Each of these waiters makes the search look at all before it. */
static void a_search_for_a_deadlock_gives_up(void)
{
	for (int named = 0; named < 2; named++) {
		struct world *w = world_of_three();
		char who[8], spec[32];

		w->settings.deadlock_ms = 500;
		world_configure(w);
		opens(w, "alice", "gpu.0");
		opens(w, "bob", "gpu.1+gpu.2");
		for (int i = 0; i < 25; i++) {
			snprintf(who, sizeof(who), "u%d", i);
			snprintf(spec, sizeof(spec), "%s+own%d", named ? "gpu.1" : "gpu", i);
			opens(w, who, spec);
		}
		opens(w, "alice", "gpu");
		advance(w, 500);
		CHECK_EQUAL(world_answers(w, ERR_DEADLOCK), 0);
		world_destroy(w);
	}
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a hold has the pool and its slots", a_hold_has_the_pool_and_its_slots},
		{"a waiter holds back only what it needs", a_waiter_holds_back_only_what_it_needs},
		{"all requests share one queue", all_requests_share_one_queue},
		{"a grant prefers a slot for which nobody waits",
			a_grant_prefers_a_slot_for_which_nobody_waits},
		{"the first slot is the first by name", the_first_slot_is_the_first_by_name},
		{"a new or thawed slot goes to a waiter", a_new_or_thawed_slot_goes_to_a_waiter},
		{"too few slots are like a freeze", too_few_slots_are_like_a_freeze},
		{"a job keeps a slot that is out", a_job_keeps_a_slot_that_is_out},
		{"a slot admits all whom the pool admits", a_slot_admits_all_whom_the_pool_admits},
		{"a slot that is out can be asked for by name",
			a_slot_that_is_out_can_be_asked_for_by_name},
		{"a pass leads through a freeze of the pool",
			a_pass_leads_through_a_freeze_of_the_pool},
		{"a slot is not granted after the line that retires it",
			a_slot_is_not_granted_after_the_line_that_retires_it},
		{"take applies to each pool", take_applies_to_each_pool},
		{"a break delays no other slot", a_break_delays_no_other_slot},
		{"options that do not suit are refused", options_that_do_not_suit_are_refused},
		{"the names of a hold must fit", the_names_of_a_hold_must_fit},
		{"the chosen slots count as names", the_chosen_slots_count_as_names},
		{"a pool or a deeper name is no slot", a_pool_or_a_deeper_name_is_no_slot},
		{"the size of a prefix is not for a slot", the_size_of_a_prefix_is_not_for_a_slot},
		{"a lock in use keeps its role", a_lock_in_use_keeps_its_role},
		{"older rules have no such pool", older_rules_have_no_such_pool},
		{"a label has one lease for any slot", a_label_has_one_lease_for_any_slot},
		{"the latest request is found under the pool",
			the_latest_request_is_found_under_the_pool},
		{"an interrupted waiter holds nothing back",
			an_interrupted_waiter_holds_nothing_back},
		{"a broken guard keeps only its slot", a_broken_guard_keeps_only_its_slot},
		{"a guard that was broken before the pool frees its slot",
			a_guard_that_was_broken_before_the_pool_frees_its_slot},
		{"a try waits for a vacant slot", a_try_waits_for_a_vacant_slot},
		{"an unlogged grant frees its slots", an_unlogged_grant_frees_its_slots},
		{"the queue survives a crash", the_queue_survives_a_crash},
		{"a crowd gets its slots", a_crowd_gets_its_slots},
		{"a deadlock needs all slots", a_deadlock_needs_all_slots},
		{"a search for a deadlock gives up", a_search_for_a_deadlock_gives_up},
	};

	return CHECK_RUN(cases);
}

/* Tests requests for leases that have the options of ordinary locks, such as a timeout. They wait in the same queue as the
 * processes that open the lock. */
#include <string.h>

#include "harness/deed.h"

#define ALICE 1001

static void leases_and_opens_take_turns(void)
{
	struct world *w = world_create();

	opens(w, "alice", "x");
	takes(w, "bob", "x@timeout=1m", "2s");
	opens(w, "carol", "x");
	takes(w, "dave", "x@timeout=3s", "1s");
	takes(w, "erin", "x@timeout=none", "1s");
	expect_from_here(w);
	advance(w, 1500);
	closes(w, "alice", "x");
	advance(w, 3000);
	closes(w, "carol", "x");
	expect(w,
		"[  1500] alice > close x\n"
		"[  1500] x: released by alice after 1500\n"
		"[  1500] x: leased to bob, token 2\n"
		"[  3000] x: denied to dave, timeout\n"
		"[  3000] dave < ERR_TIMEOUT\n"
		"[  3500] x: expired under bob\n"
		"[  3500] x: granted to carol, token 3\n"
		"[  4500] carol > close x\n"
		"[  4500] x: released by carol after 1000\n"
		"[  4500] x: leased to erin, token 4\n");
	world_destroy(w);
}

static void a_waiter_is_no_lease_yet(void)
{
	struct world *w = world_create();

	opens(w, "alice", "x");
	takes(w, "bob", "x@timeout=1m", "1m");
	CHECK(status_has(w, "\"waited_ms\":0,\"kind\":\"lease\"}"));
	CHECK_EQUAL(engine_lease(w->engine, "x") + engine_totals(w->engine).leases, 0);
	CHECK(got(w, touches(w, "bob", "x", NULL), ERR_ABSENT));
	CHECK(got(w, removes(w, "root", "x"), ERR_ABSENT));
	world_destroy(w);
}

/* An open with the same options is another request, and does not get the place. */
static void an_interrupted_lease_keeps_its_place(void)
{
	struct world *w = world_create();

	opens(w, "alice", "x");
	takes(w, "bob", "x@timeout=1m", "1m");
	advance(w, 1);
	const uint64_t later = takes(w, "carol", "x@timeout=1m", "1m");

	interrupted(w, "bob", "x");
	const uint64_t open = opens(w, "bob", "x@timeout=1m,ttl=1m");
	const uint64_t again = takes(w, "bob", "x@timeout=1m", "1m");

	world_survive(w);
	closes(w, "alice", "x");
	CHECK(got(w, again, OK) && pending(w, later) && pending(w, open));
	interrupted_id(w, later);
	interrupted_id(w, open);
	advance(w, 1000);
	removes(w, "bob", "x");
	CHECK_EQUAL(engine_totals(w->engine).names, 0);
	world_destroy(w);
}

static void a_freeze_fails_all_but_the_patient(void)
{
	struct world *w = world_create();

	takes(w, "alice", "x", "1s");
	const uint64_t hasty = takes(w, "bob", "x@timeout=1m", "1m");
	const uint64_t patient = takes(w, "carol", "x@timeout=1m,frozen=wait", "1m");

	freezes(w, "root", "x", "5s");
	CHECK(got(w, hasty, ERR_FROZEN));
	advance(w, 4999);
	CHECK(pending(w, patient));
	advance(w, 1);
	CHECK(got(w, patient, OK));
	CHECK(got(w, takes(w, "dave", "x", "1m"), ERR_EXISTS));
	world_destroy(w);
}

static void a_group_is_one_lease(void)
{
	struct world *w = world_create();

	opens(w, "alice", "b");
	CHECK(got(w, takes(w, "bob", "a+b", "1m"), ERR_EXISTS));
	const uint64_t group = takes(w, "bob", "a+b+c@timeout=1m", "1m");

	CHECK(got(w, takes(w, "carol", "a", "1m"), ERR_WOULD_WAIT));
	closes(w, "alice", "b");
	CHECK_EQUAL(engine_own_lease(w->engine, "b+c", ALICE + 1, "bob"), group);
	CHECK_EQUAL(engine_own_lease(w->engine, "b+c", ALICE, "bob"), 0);
	CHECK(got(w, touches(w, "bob", "a+c", NULL), OK));
	CHECK(got(w, touches(w, "bob", "a+d", NULL), ERR_ABSENT));
	CHECK(got(w, removes(w, "bob", "b"), OK));
	CHECK_EQUAL(engine_totals(w->engine).names, 0);
	world_destroy(w);
}

static void shared_leases_stand_beside_shared_opens(void)
{
	struct world *w = world_create();

	opens(w, "alice", "x@shared");
	CHECK(got(w, takes(w, "bob", "x@shared", "1s"), OK));
	CHECK(got(w, takes(w, "carol", "x@shared", "1m"), OK));
	const uint64_t writer = takes(w, "dave", "x@timeout=1m", "1m");

	CHECK(got(w, touches(w, "alice", "x", NULL), ERR_PERMISSION));
	CHECK(got(w, renews_name(w, "bob", "erin", "x", "1h"), ERR_PERMISSION));
	closes(w, "alice", "x");
	removes(w, "carol", "x");
	CHECK(pending(w, writer));
	advance(w, 1000);
	CHECK(got(w, writer, OK));
	world_destroy(w);
}

/* The second request keeps its place in the queue, like any other that cannot be granted yet. */
static void a_label_has_one_lease_on_a_name(void)
{
	struct world *w = world_create();

	takes(w, "alice", "x@slots=3,owner=h1", "1m");
	CHECK(got(w, takes(w, "bob", "x@slots=3,owner=h1", "1m"), OK));
	CHECK(got(w, takes(w, "alice", "x@slots=3,owner=h1", "1m"), ERR_EXISTS));
	CHECK(got(w, takes(w, "alice", "x@slots=2,owner=h2", "1m"), ERR_INVALID));
	const uint64_t second = takes(w, "alice", "x@slots=3,owner=h1,timeout=1m", "1m");
	const uint64_t other = takes(w, "alice", "x@slots=3,owner=h2,timeout=1m", "1m");

	CHECK(pending(w, second) && pending(w, other));
	removes(w, "alice", "x@owner=h1");
	CHECK(got(w, second, OK) && got(w, other, OK));
	world_destroy(w);
}

static void reentering_renews(void)
{
	struct world *w = world_limited(LIMIT_LEASES, 1, 9);

	takes(w, "alice", "x@owner=ci,reenter", "1s");
	opens(w, "bob", "x@frozen=wait");
	freezes(w, "root", "x", "1h");
	expect_from_here(w);
	takes(w, "alice/2", "x@owner=ci,reenter", "1m");
	expect(w,
		"[     0] alice/2 > take x@owner=ci,reenter 1m\n"
		"[     0] x: renewed by ci for 60000\n");
	unfreezes(w, "root", "x");
	CHECK(got(w, takes(w, "alice", "x@reenter", "1m"), ERR_EXISTS));
	CHECK(got(w, takes(w, "carol", "x@owner=ci,reenter", "1m"), ERR_EXISTS));
	CHECK(got(w, takes(w, "alice", "x@owner=ci,reenter,shared", "1m"), ERR_EXISTS));
	CHECK(got(w, takes(w, "alice", "x+y@owner=ci,reenter", "1m"), ERR_EXISTS));
	world_destroy(w);
}

static void a_waiter_reenters_from_the_queue(void)
{
	struct world *w = world_create();

	opens(w, "alice", "y");
	takes(w, "bob", "x+y@timeout=1m,every=1h", "1s");
	takes(w, "bob/2", "x+y@timeout=1m,every=1h,reenter", "2s");
	opens(w, "carol", "x");
	takes(w, "bob/3", "x+y@timeout=1m", "3s");
	takes(w, "bob/4", "x+y@timeout=1m,reenter", "4s");
	expect_from_here(w);
	closes(w, "alice", "y");
	expect(w,
		"[     0] alice > close y\n"
		"[     0] y: released by alice after 0\n"
		"[     0] x+y: leased to bob, token 2\n"
		"[     0] x+y: renewed by bob for 2000\n"
		"[     0] x+y: renewed by bob for 4000\n");
	world_destroy(w);
}

/* The server crashed after it had logged the lease, and before it had come to this waiter. */
static void a_requeued_waiter_reenters(void)
{
	const char *const text = "x@timeout=1m,ttl=1m,reenter";
	struct world *w = world_create();
	char owner[OWNER_MAX + 1];
	struct spec spec;
	struct event event = {.kind = EVENT_REQUEUE,
		.hold = HOLD_LEASE,
		.who = actor_of("bob/2", owner),
		.spec = &spec,
		.since_ns = w->now.mono_ns};

	takes(w, "bob", "x", "1m");
	opens(w, "carol", "x");
	CHECK(lease_parse(text, strlen(text), &spec) == OK);
	event.id = request_add(w, &event, "bob/2", "x");
	world_step(w, &event);
	CHECK(got(w, event.id, OK));
	world_destroy(w);
}

/* Returns how many lines a read of a lease's file gives. */
static size_t lines_of(const struct world *w, const struct spec *spec)
{
	const struct view view = world_view(w, w->engine);
	struct text text = {0};
	size_t lines = 0;

	CHECK(view_lease(&view, spec, &text));
	for (size_t i = 0; i < text.len; i++)
		lines += text.data[i] == '\n';
	text_finish(&text);
	return lines;
}

static void an_admin_must_mean_one_lease(void)
{
	struct world *w = world_create();

	takes(w, "alice", "x@shared,owner=a", "1m");
	takes(w, "bob", "x@shared,owner=b", "1m");
	takes(w, "carol", "x@shared,owner=b", "1m");
	takes(w, "root", "x@shared", "1m");
	CHECK_EQUAL(lines_of(w, &(struct spec){.names = "x"}), 4);
	CHECK_EQUAL(lines_of(w, &(struct spec){.names = "x", .owner = "b"}), 2);
	CHECK(got(w, removes(w, "root", "x"), OK));
	CHECK(!log_has(w, "force-break") && !engine_holds(w->engine, 4));
	CHECK(got(w, removes(w, "root", "x"), ERR_PERMISSION));
	CHECK(got(w, removes(w, "root", "x@owner=b"), ERR_PERMISSION));
	CHECK(got(w, removes(w, "bob", "x@owner=a"), ERR_PERMISSION));
	CHECK(got(w, removes(w, "root", "x@owner=a"), OK));
	CHECK(log_has(w, "force-break") && !engine_holds(w->engine, 1));
	CHECK(got(w, removes(w, "carol", "x@owner=b"), OK));
	CHECK(got(w, removes(w, "root", "x"), OK));
	CHECK_EQUAL(engine_totals(w->engine).leases, 0);
	world_destroy(w);
}

static void it_counts_as_a_waiter_then_as_a_lease(void)
{
	struct world *w = world_limited(LIMIT_WAITERS, 1, 9);

	w->settings.limits.user[LIMIT_LEASES] = 1;
	world_configure(w);
	opens(w, "alice", "x");
	const uint64_t first = takes(w, "bob", "x@timeout=1m", "1m");

	CHECK(got(w, takes(w, "bob", "x@timeout=1m,owner=ci", "1m"), ERR_LIMIT));
	CHECK(log_has(w, "max_waiters") && got(w, takes(w, "bob", "y", "1m"), OK));
	advance(w, 5000); /* so that the next denial gets a line of its own */
	closes(w, "alice", "x");
	CHECK(got(w, first, ERR_LIMIT) && log_has(w, "\"limit\":\"max_leases\""));
	world_destroy(w);
}

static void an_unlogged_grant_and_reentry_are_undone(void)
{
	struct world *w = world_create();

	opens(w, "alice", "x");
	const uint64_t first = takes(w, "bob", "x@timeout=1m", "1m");
	const uint64_t again = takes(w, "bob/2", "x@timeout=1m,reenter", "1m");

	takes(w, "carol", "y", "1s");
	log_fails(w);
	world_begin(w);
	closes(w, "alice", "x");
	takes(w, "carol", "y@reenter", "1h");
	world_commit(w);
	CHECK(got(w, first, ERR_LOG) && got(w, again, ERR_LOG));
	log_works(w);
	advance(w, 1000);
	CHECK_EQUAL(engine_totals(w->engine).names, 0);
	world_destroy(w);
}

static void leases_of_every_kind_outlive_a_reboot(void)
{
	struct world *w = world_create();

	takes(w, "alice", "a+b@slots=2", "1m");
	takes(w, "bob", "c@shared", "1m");
	world_checkpoint(w);
	takes(w, "carol", "b@slots=2", "1m");
	takes(w, "dave", "c@shared", "1m");
	takes(w, "erin", "c@timeout=1h", "1m");
	wall_jumps(w, 59000);
	world_restart(w, false, true);
	CHECK(status_has(w, "\"slots\":2,\"slot\":1"));
	advance(w, 999);
	CHECK_EQUAL(engine_totals(w->engine).leases, 4);
	advance(w, 1);
	CHECK_EQUAL(engine_totals(w->engine).names, 0);
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"leases and opens take turns", leases_and_opens_take_turns},
		{"a waiter is no lease yet", a_waiter_is_no_lease_yet},
		{"an interrupted lease keeps its place", an_interrupted_lease_keeps_its_place},
		{"a freeze fails all but the patient", a_freeze_fails_all_but_the_patient},
		{"a group is one lease", a_group_is_one_lease},
		{"shared leases beside shared opens", shared_leases_stand_beside_shared_opens},
		{"a label has one lease on a name", a_label_has_one_lease_on_a_name},
		{"reentering renews", reentering_renews},
		{"a waiter reenters from the queue", a_waiter_reenters_from_the_queue},
		{"a requeued waiter reenters", a_requeued_waiter_reenters},
		{"an admin must mean one lease", an_admin_must_mean_one_lease},
		{"it counts as a waiter, then as a lease", it_counts_as_a_waiter_then_as_a_lease},
		{"an unlogged grant is undone", an_unlogged_grant_and_reentry_are_undone},
		{"leases of every kind outlive a reboot", leases_of_every_kind_outlive_a_reboot},
	};

	return CHECK_RUN(cases);
}

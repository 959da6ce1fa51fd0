/* Tests the option `ignore`, with which a request bypasses the freezes that have a given freeze label. label_story.c tests
 * who may use it. */
#include "harness/declared_deed.h"
#include "harness/replicas.h"

/* Gives a world a freeze on `a` with the label x, and returns that world. */
static struct world *frozen(struct world *w)
{
	freezes(w, "root", "a@label=x", "1h");
	return w;
}

static void a_hotfix_goes_before_the_frozen(void)
{
	struct world *w = world_create();

	opens(w, "alice", "a");
	const uint64_t deploy = opens(frozen(w), "bob", "a@frozen=wait");
	const uint64_t first = opens(w, "root", "a@ignore=x"),
		       second = opens(w, "ops", "a@ignore=x");

	CHECK(pending(w, first) && status_has(w, "\"ignore\":\"x\""));
	closes(w, "alice", "a");
	CHECK(got(w, first, OK) && pending(w, second) && log_has(w, "\"passed\":\"x\""));
	closes_id(w, first);
	closes_id(w, second);
	CHECK(got(w, second, OK) && pending(w, deploy));
	unfreezes(w, "root", "a@label=x");
	CHECK(got(w, deploy, OK));
	world_destroy(w);
}

static void it_passes_one_label(void)
{
	struct world *w = frozen(world_create());

	CHECK(got(w, opens(w, "root", "a@ignore=y"), ERR_FROZEN));
	freezes(w, "root", "*@label=x", "1h");
	CHECK(got(w, opens(w, "root", "a@ignore=x"), OK));
	const uint64_t waiter = opens(w, "ops", "a@ignore=x");

	freezes(w, "root", "a", "1h");
	CHECK(got(w, waiter, ERR_FROZEN));
	world_destroy(w);
}

static void without_such_a_freeze_it_changes_nothing(void)
{
	struct world *w = frozen(world_create());

	opens(w, "bob", "a+b@frozen=wait");
	CHECK(got(w, opens(w, "root", "b@ignore=x,try"), ERR_WOULD_WAIT));
	CHECK(got(w, opens(w, "bob", "c@ignore=x"), OK));
	CHECK(!log_has(w, "passed"));
	world_destroy(w);
}

static void after_the_thaw_it_waits_its_turn(void)
{
	struct world *w = frozen(world_create());

	opens(w, "root", "a@ignore=x");
	const uint64_t deploy = opens(w, "bob", "a@frozen=wait"),
		       fix = opens(w, "ops", "a@ignore=x");

	unfreezes(w, "root", "a@label=x");
	closes(w, "root", "a");
	CHECK(got(w, deploy, OK) && pending(w, fix));
	world_destroy(w);
}

/* The two groups meet only at `b`, which is not frozen. */
static void it_passes_a_group_that_becomes_frozen(void)
{
	struct world *w = frozen(world_create());

	opens(w, "alice", "c");
	opens(w, "bob", "b+c@frozen=wait");
	const uint64_t first = opens(w, "root", "a+b@ignore=x");
	const uint64_t second = opens(w, "ops", "a+b@ignore=x");

	CHECK(pending(w, first));
	freezes(w, "root", "c", "1h");
	CHECK(got(w, first, OK) && pending(w, second));
	closes_id(w, first);
	CHECK(got(w, second, OK));
	world_destroy(w);
}

static void it_takes_a_whole_pool_as_a_lease(void)
{
	struct world *w = world_create();

	opens(w, "alice", "a@slots=3");
	const uint64_t job = opens(frozen(w), "bob", "a@slots=3,frozen=wait");
	const uint64_t all = takes(w, "root", "a@slots=3,take=3,timeout=1m,ignore=x", "1m");

	CHECK(got(w, opens(w, "ops", "a@slots=3,try,ignore=x"), ERR_WOULD_WAIT));
	closes(w, "alice", "a");
	CHECK(got(w, all, OK) && pending(w, job));
	world_destroy(w);
}

static void it_passes_no_cooldown(void)
{
	struct world *w = frozen(world_create());

	closes_id(w, opens(w, "root", "a@every=1s,ignore=x"));
	const uint64_t next = opens(w, "root", "a@every=1s,ignore=x");

	closes_id(w, opens(w, "ops", "a@ignore=x,try"));
	advance(w, 999);
	CHECK(pending(w, next));
	advance(w, 1);
	CHECK(got(w, next, OK));
	world_destroy(w);
}

static void only_a_valid_pass_replaces_a_waiter(void)
{
	struct world *w = frozen(world_create());
	const uint64_t old = opens(w, "root", "a@latest,frozen=wait");

	CHECK(got(w, opens(w, "root", "a@latest,ignore=y"), ERR_FROZEN) && pending(w, old));
	CHECK(got(w, opens(w, "root", "a@latest,ignore=x"), OK) && got(w, old, ERR_SUPERSEDED));
	world_destroy(w);
}

static void its_place_survives_an_interrupt_and_a_crash(void)
{
	struct world *w = frozen(world_create());

	opens(w, "root", "a@ignore=x");
	interrupted_id(w, opens(w, "ops", "a@ignore=x"));
	advance(w, 1);
	const uint64_t later = opens(w, "root/2", "a@ignore=x");

	CHECK(got(w, opens(w, "ops", "a"), ERR_FROZEN)); /* another request */
	const uint64_t back = opens(w, "ops", "a@ignore=x");

	world_survive(w);
	closes(w, "root", "a");
	CHECK(got(w, back, OK) && pending(w, later));
	world_destroy(w);
}

static void a_frozen_waiter_closes_no_circle(void)
{
	struct world *w = world_suspicious();

	opens(w, "root", "b");
	opens(w, "carol", "a");
	opens(frozen(w), "bob", "a+b@frozen=wait");
	const uint64_t behind = opens(w, "root", "a@frozen=wait");

	advance(w, 1000);
	CHECK(got(w, behind, ERR_DEADLOCK));
	const uint64_t past = opens(w, "root", "a@ignore=x");

	advance(w, 1000);
	closes(w, "carol", "a");
	CHECK(got(w, past, OK));
	const uint64_t again = opens(w, "root", "a@ignore=x");

	advance(w, 1000);
	CHECK(got(w, again, ERR_DEADLOCK));
	world_destroy(w);
}

/* A host that joins meanwhile knows the waiter's group too. */
static void its_right_follows_the_declaration(void)
{
	struct world *w = frozen(world_wary(cluster_create()));

	declares(w, "a", 0666);
	opens(w, "root", "a@ignore=x");
	const uint64_t stranger = opens(w, "bob", "a@ignore=x,frozen=wait,shared");
	const uint64_t waiter = opens(w, "maria", "a@ignore=x,shared");

	cluster_rejoin(w, 1);
	closes(w, "root", "a");
	CHECK(got(w, waiter, OK) && pending(w, stranger));
	gives(w, "a", "bob", 0666);
	CHECK(got(w, stranger, OK));
	cluster_destroy(w);
}

/* A saved hold has no pass. So that of a holder must not decide in which order the queues run. */
static void a_host_joins_after_the_grant(void)
{
	struct world *w = frozen(cluster_create());

	opens(w, "root", "a@ignore=x");
	freezes(w, "root", "c", "1h");
	opens(w, "alice", "b+c@shared,frozen=wait");
	opens(w, "bob", "c@shared,frozen=wait");
	opens(w, "carol", "b@shared");
	cluster_rejoin(w, 1);
	unfreezes(w, "root", "c");
	CHECK_EQUAL(w->pending, 0);
	cluster_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a hotfix goes before the frozen", a_hotfix_goes_before_the_frozen},
		{"it passes one label", it_passes_one_label},
		{"without such a freeze it changes nothing",
			without_such_a_freeze_it_changes_nothing},
		{"after the thaw it waits its turn", after_the_thaw_it_waits_its_turn},
		{"it passes a group that becomes frozen", it_passes_a_group_that_becomes_frozen},
		{"it takes a whole pool as a lease", it_takes_a_whole_pool_as_a_lease},
		{"it passes no cooldown", it_passes_no_cooldown},
		{"only a valid pass replaces a waiter", only_a_valid_pass_replaces_a_waiter},
		{"its place survives an interrupt and a crash",
			its_place_survives_an_interrupt_and_a_crash},
		{"a frozen waiter closes no circle", a_frozen_waiter_closes_no_circle},
		{"its right follows the declaration", its_right_follows_the_declaration},
		{"a host joins after the grant", a_host_joins_after_the_grant},
	};

	return CHECK_RUN(cases);
}

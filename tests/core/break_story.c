/* Stories about breaking: taking away exactly the hold that was meant. */
#include <string.h>

#include "core/rules/hosts.h"
#include "core/state/lull.h"
#include "harness/story.h"

static void a_token_names_the_grant(void)
{
	struct world *w = world_create();

	opens(w, "alice", "deploy");
	opens(w, "bob", "deploy");
	breaks(w, "root", "deploy", 2);
	breaks(w, "root", "deploy", 1);
	breaks(w, "root", "deploy", 1);
	renews(w, "alice", "deploy", NULL);
	closes(w, "alice", "deploy");
	expect(w,
		"[     0] alice > acquire deploy\n"
		"[     0] deploy: granted to alice, token 1\n"
		"[     0] bob > acquire deploy\n"
		"[     0] root > break deploy token 2\n"
		"[     0] root < ERR_LOST\n"
		"[     0] root > break deploy token 1\n"
		"[     0] deploy: alice's token 1 broken by uid 0\n"
		"[     0] deploy: granted to bob, token 2\n"
		"[     0] root > break deploy token 1\n"
		"[     0] root < ERR_LOST\n"
		"[     0] alice > renew deploy\n"
		"[     0] alice < ERR_LOST\n"
		"[     0] alice > close deploy\n");
	CHECK_EQUAL(engine_counters(w->engine)->broken, 1);
	world_destroy(w);
}

static void a_plain_rm_harms_nobody(void)
{
	struct world *w = world_create();

	breaks(w, "alice", "deploy", 0);
	breaks(w, "alice", "deploy", 7);
	opens(w, "alice", "deploy");
	breaks(w, "alice", "deploy", 0);
	breaks(w, "root", "deploy", 0);
	closes(w, "alice", "deploy");
	freezes(w, "root", "deploy", "10s");
	breaks(w, "alice", "deploy", 0);
	expect(w,
		"[     0] alice > break deploy token 0\n"
		"[     0] alice < ERR_ABSENT\n"
		"[     0] alice > break deploy token 7\n"
		"[     0] alice < ERR_LOST\n"
		"[     0] alice > acquire deploy\n"
		"[     0] deploy: granted to alice, token 1\n"
		"[     0] alice > break deploy token 0\n"
		"[     0] alice < ERR_HELD\n"
		"[     0] root > break deploy token 0\n"
		"[     0] root < ERR_HELD\n"
		"[     0] alice > close deploy\n"
		"[     0] deploy: released by alice after 0\n"
		"[     0] root > freeze deploy 10s\n"
		"[     0] deploy: frozen by root for 10000\n"
		"[     0] alice > break deploy token 0\n"
		"[     0] alice < ERR_ABSENT\n");
	world_destroy(w);
}

static void a_broken_hold_reads_as_lost(void)
{
	struct world *w = world_create();
	uint64_t id = opens(w, "alice", "deploy@ttl=1s");
	struct view view = world_view(w, w->engine);
	struct text text = {0};

	breaks(w, "root", "deploy", 1);
	CHECK(view_hold(&view, id, &text));
	text_add(&text, "", 1);
	CHECK_STRING(text.data,
		"{\"name\":\"deploy\",\"token\":1,\"mode\":\"exclusive\",\"owner\":\"alice\","
		"\"uid\":1001,\"pid\":1001,\"acquired_ts\":\"2026-01-28T20:15:12.123Z\","
		"\"ttl_ms\":1000,\"expires_at\":\"2026-01-28T20:15:13.123Z\",\"state\":\"lost\"}"
		"\n");
	CHECK_EQUAL(engine_totals(w->engine).names, 0);
	text.len = 0;
	advance(w, 2000);
	closes(w, "alice", "deploy");
	CHECK(!view_hold(&view, id, &text));
	text_finish(&text);
	world_destroy(w);
}

static void a_token_names_the_grant_to_renew(void)
{
	struct world *w = world_create();
	const struct actor alice = {.uid = 1001}, bob = {.uid = 1002}, root = {.privileged = true},
			   elsewhere = {.process.host = 2, .uid = 1001};
	uint64_t id = 0;

	opens(w, "alice", "deploy");
	CHECK_EQUAL(engine_renewable(w->engine, "deploy", 1, &bob, &id), ERR_PERMISSION);
	CHECK_EQUAL(engine_renewable(w->engine, "deploy", 1, &elsewhere, &id), ERR_PERMISSION);
	CHECK_EQUAL(engine_renewable(w->engine, "deploy", 1, &root, &id), OK);
	CHECK_EQUAL(engine_renewable(w->engine, "deploy", 1, &alice, &id), OK);
	CHECK(engine_holds(w->engine, id));
	closes(w, "alice", "deploy");
	opens(w, "alice", "deploy");
	CHECK_EQUAL(engine_renewable(w->engine, "deploy", 1, &alice, &id), ERR_LOST);
	CHECK_EQUAL(engine_renewable(w->engine, "other", 2, &alice, &id), ERR_LOST);
	closes(w, "alice", "deploy");
	world_destroy(w);
}

static void a_broken_guard_gets_a_second_to_kill(void)
{
	struct world *w = world_create();
	const uint64_t hold = opens(w, "alice/g", "a+b");
	const uint64_t waiter = opens(w, "bob", "a");

	CHECK(got(w, breaks(w, "root", "a", 1), OK));
	CHECK(engine_is_dying(w->engine, hold) && engine_has_dying(w->engine));
	const uint64_t try = opens(w, "carol", "b@try");

	CHECK(got(w, opens(w, "carol", "c@try"), OK));
	advance(w, 999);
	CHECK(pending(w, waiter) && pending(w, try));
	advance(w, 1);
	CHECK(got(w, waiter, OK) && got(w, try, OK));
	CHECK(!engine_is_dying(w->engine, hold) && !engine_has_dying(w->engine));
	world_destroy(w);
}

static void the_wait_is_not_in_a_checkpoint(void)
{
	struct world *w = world_create();

	opens(w, "alice/g", "a");
	breaks(w, "root", "a", 1);
	world_checkpoint(w);
	world_survive(w);
	advance(w, 2000);
	CHECK(!log_has(w, "stale-break") && got(w, opens(w, "bob", "a@try"), OK));
	world_destroy(w);
}

static void a_broken_lease_gets_the_whole_second(void)
{
	struct world *w = world_create();

	takes(w, "alice", "a+b", "1h");
	takes(w, "alice", "own", "1h");
	takes(w, "alice", "short", "10ms");
	const uint64_t waiter = opens(w, "bob", "a");

	CHECK(got(w, breaks(w, "root", "a", 1), OK));
	const uint64_t try = opens(w, "carol", "b@try");

	removes(w, "alice", "own");
	advance(w, 999);
	CHECK(got(w, opens(w, "carol", "own+short@try"), OK));
	CHECK(pending(w, waiter) && pending(w, try));
	advance(w, 1);
	CHECK(got(w, waiter, OK) && got(w, try, OK));
	world_destroy(w);
}

static void a_new_server_waits_for_the_rest_of_the_second(void)
{
	struct world *w = world_create();

	opens(w, "alice/g", "a");
	takes(w, "alice", "b", "1h");
	opens(w, "alice", "plain");
	breaks(w, "root", "a", 1);
	breaks(w, "root", "b", 2);
	breaks(w, "root", "plain", 3);
	advance(w, 400);
	world_survive(w);
	const uint64_t first = opens(w, "bob", "a@try"), second = opens(w, "bob", "b");

	CHECK(got(w, opens(w, "bob", "plain@try"), OK));
	advance(w, 599);
	CHECK(pending(w, first) && pending(w, second));
	advance(w, 1);
	CHECK(got(w, first, OK) && got(w, second, OK));
	world_destroy(w);
}

static void the_second_counts_from_the_logging(void)
{
	struct world *w = world_create();
	const uint64_t hold = opens(w, "alice/g", "a"), lease = takes(w, "alice", "b", "1h");
	const uint64_t first = opens(w, "bob", "a"), second = opens(w, "bob", "b");
	struct record lines[2];

	CHECK(engine_grant(w->engine, hold, &lines[0]) &&
		engine_grant(w->engine, lease, &lines[1]));
	CHECK(!engine_grant(w->engine, first, &(struct record){0}));
	CHECK(host_must_confirm(w->engine, lease) && !host_must_confirm(w->engine, hold));
	lines[0].id = hold;
	breaks(w, "root", "a", 1);
	breaks(w, "root", "b", 2);
	advance(w, 400);
	engine_break_logged(w->engine, &lines[0], w->now.mono_ns);
	engine_break_logged(w->engine, &lines[1], w->now.mono_ns);
	lulls_recover(w->engine, false); /* it leaves a wait that runs alone */
	CHECK_EQUAL(host_grant_due_ns(w->engine, second), w->now.mono_ns + 1000000000);
	advance(w, 999);
	CHECK(pending(w, first) && pending(w, second));
	advance(w, 1);
	CHECK(got(w, first, OK) && got(w, second, OK));
	world_destroy(w);
}

static void a_hold_of_an_earlier_mount_reads_as_an_orphan(void)
{
	struct world *w = world_create();
	const uint64_t hold = opens(w, "alice", "a");
	struct view view = world_view(w, w->engine);
	struct text text = {0};

	view.first_claim = hold + 1;
	view_name(&view, "a", false, &text);
	text_add(&text, "", 1);
	CHECK(strstr(text.data, "orphan"));
	text_finish(&text);
	world_destroy(w);
}

static void its_close_ends_the_wait(void)
{
	struct world *w = world_create();
	const uint64_t hold = opens(w, "alice/g", "a");

	breaks(w, "root", "a", 1);
	const uint64_t first = takes(w, "bob", "a", "1h"), second = opens(w, "carol", "a@try");

	closes_id(w, hold);
	CHECK(got(w, first, OK) && got(w, second, ERR_WOULD_WAIT));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a token names the grant that is broken", a_token_names_the_grant},
		{"a token names the grant that is renewed", a_token_names_the_grant_to_renew},
		{"a plain rm harms nobody", a_plain_rm_harms_nobody},
		{"a broken hold reads as lost until it is closed", a_broken_hold_reads_as_lost},
		{"a broken guard gets a second to kill", a_broken_guard_gets_a_second_to_kill},
		{"the wait is not in a checkpoint", the_wait_is_not_in_a_checkpoint},
		{"a broken lease gets the whole second", a_broken_lease_gets_the_whole_second},
		{"a new server waits for the rest of the second",
			a_new_server_waits_for_the_rest_of_the_second},
		{"the second counts from the logging", the_second_counts_from_the_logging},
		{"a hold of an earlier mount reads as an orphan",
			a_hold_of_an_earlier_mount_reads_as_an_orphan},
		{"its close ends the wait", its_close_ends_the_wait},
	};

	return CHECK_RUN(cases);
}

/* Tests the import of leases, cooldowns, freezes and tokens from another mount. */
#include <string.h>

#include "core/base/timer.h"
#include "core/rules/import.h"
#include "harness/declared_deed.h"
#include "harness/deed.h"
#include "harness/job_deed.h"

#define ALICE ",\"owner\":\"alice\",\"uid\":1001"
#define LEASE "\"event\":\"import\",\"ttl_ms\":10000" ALICE
#define COOLDOWN "\"event\":\"cooldown-import\",\"every_ms\":10000" ALICE
#define FREEZE "\"event\":\"freeze\",\"ttl_ms\":10000" ALICE

/* Imports an object with these members, whose term of ten seconds ends at `until_ms` of the story. Returns the answer. */
static enum err imports(struct world *w, const char *who, const char *members, int64_t until_ms)
{
	struct event event = {.kind = EVENT_IMPORT};
	char owner[OWNER_MAX + 1];
	struct text line = {0};

	text_put(&line, "{\"seq\":0");
	text_key_time(&line, "since",
		w->start.wall_ms + (strstr(members, "every_ms") ? until_ms - 10000 : -5000));
	text_key_time(&line, "expires_at", w->start.wall_ms + until_ms);
	text_printf(&line, ",%s}", members);
	event.line = line.data;
	event.line_len = line.len;
	event.who = actor_of(who, owner);
	const uint64_t id = event.id = request_add(w, &event, who, "");

	world_step(w, &event);
	text_finish(&line);
	CHECK(!pending(w, id));
	return w->requests[id - 1].err;
}

static struct world *world_jumped(struct world *w)
{
	CHECK_EQUAL(imports(w, "root", "\"event\":\"token-jump\",\"next_token\":1000", 0), OK);
	return w;
}

static uint64_t token_of(const struct world *w, uint64_t id)
{
	return w->requests[id - 1].token;
}

static void tokens_only_jump_ahead(void)
{
	struct world *w = world_jumped(world_create());

	CHECK_EQUAL(imports(w, "ops", "\"event\":\"token-jump\",\"next_token\":5", 0), OK);
	world_restart(w, true, true);
	CHECK_EQUAL(token_of(w, opens(w, "bob", "a")), 1000);
	CHECK_EQUAL(imports(w, "bob", "\"event\":\"token-jump\",\"next_token\":5000", 0),
		ERR_PERMISSION);
	CHECK_EQUAL(token_of(w, opens(w, "bob", "b")), 1001);
	world_destroy(w);
}

static void a_lease_stays_a_run_or_a_visitor(void)
{
	struct world *w = world_jumped(world_create());

	runs(w, "alice", "a+b@overdue=1h", SUCCESS);
	imports(w, "root", LEASE ",\"name\":\"a\",\"token\":7", 3000);
	imports(w, "root", LEASE ",\"name\":\"b\",\"token\":8,\"no_run_of\":\"b\"", 3000);
	world_restart(w, true, true);
	CHECK(got(w, removes(w, "alice", "a@exit=3"), OK));
	CHECK(got(w, removes(w, "alice", "b@exit=3"), OK));
	CHECK(in_trouble(w, "a") && !in_trouble(w, "b"));
	world_destroy(w);
}

static void a_lease_keeps_its_user_token_and_end(void)
{
	struct world *w = world_jumped(world_create());

	freezes(w, "root", "@all", "1s");
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"a\",\"token\":7", 3000), OK);
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"b\",\"token\":8", 99000), OK);
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"c\",\"token\":9", 0), OK);
	CHECK(!engine_lease(w->engine, "c"));
	CHECK(engine_is_idle(w->engine, "c+d") && !engine_is_idle(w->engine, "0+b"));
	world_restart(w, true, true);
	world_checkpoint(w);
	world_restart(w, false, true);
	CHECK_EQUAL(engine_token(w->engine, engine_lease(w->engine, "a")), 7);
	CHECK(got(w, touches(w, "bob", "a", "1h"), ERR_PERMISSION));
	advance(w, 2999);
	CHECK(engine_lease(w->engine, "a"));
	advance(w, 1);
	CHECK(!engine_lease(w->engine, "a"));
	CHECK(got(w, touches(w, "alice", "b", NULL), OK));
	CHECK(got(w, removes(w, "alice", "b"), OK));
	world_destroy(w);
}

static void a_lease_gets_the_pools_of_this_mount(void)
{
	struct world *w = world_jumped(world_create());

	declares(w, "gpu@slots=named", 0666);
	declares(w, "gpu.0", 0666);
	declares(w, "gpu.1", 0666);
	CHECK(imports(w, "root", LEASE ",\"name\":\"gpu\",\"token\":8", 3000) != OK);
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"gpu.0\",\"token\":7", 3000), OK);
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"gpu+gpu.0\",\"token\":7", 4000), OK);
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"gpu.1\",\"mode\":\"shared\",\"token\":8",
			    3000),
		ERR_INVALID);
	world_restart(w, true, true);
	CHECK_EQUAL(engine_token(w->engine, engine_lease(w->engine, "gpu+gpu.0")), 7);
	CHECK(got(w, opens(w, "bob", "gpu@try"), OK));
	CHECK(got(w, opens(w, "bob", "gpu@try"), ERR_WOULD_WAIT));
	world_destroy(w);
}

static void a_lease_lasts_its_ttl_at_most(void)
{
	struct world *w = world_jumped(world_create());

	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"a\",\"token\":7", 99000), OK);
	CHECK_EQUAL(world_deadline_ms(w), 10000);
	world_destroy(w);
}

static void the_same_lease_is_only_extended(void)
{
	struct world *w = world_jumped(world_create());

	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"a+b\",\"token\":7", 3000), OK);
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"a+b\",\"token\":7", 2000), OK);
	CHECK_EQUAL(world_deadline_ms(w), 3000);
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"a+b\",\"token\":8", 4000), OK);
	world_restart(w, true, true);
	CHECK_EQUAL(world_deadline_ms(w), 4000);
	CHECK_EQUAL(engine_token(w->engine, engine_lease(w->engine, "a")), 7);
	world_destroy(w);
}

static void a_token_in_use_is_replaced(void)
{
	struct world *w = world_create();

	takes(w, "bob", "b", "1h");
	world_jumped(w);
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"a\",\"token\":1", 3000), OK);
	world_restart(w, true, true);
	CHECK_EQUAL(engine_token(w->engine, engine_lease(w->engine, "a")), 1000);
	CHECK_EQUAL(imports(w, "root", "\"event\":\"token-jump\",\"next_token\":9000000", 0), OK);
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"c\",\"token\":1", 3000), ERR_LOG);
	world_destroy(w);
}

static void a_lease_needs_its_names_and_its_slot(void)
{
	struct world *w = world_jumped(world_limited(LIMIT_LEASES, 1, 2));

	opens(w, "bob", "a");
	opens(w, "bob", "gpu@slots=3");
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"a\",\"token\":7", 3000), ERR_EXISTS);
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"gpu\",\"token\":7,\"slots\":3,\"slot\":0",
			    3000),
		ERR_EXISTS);
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"gpu\",\"token\":7,\"slots\":3,\"slot\":2",
			    3000),
		OK);
	CHECK(status_has(w, "\"slot\":2"));
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"c\",\"token\":8", 3000), ERR_LIMIT);
	CHECK_EQUAL(imports(w, "root", COOLDOWN ",\"name\":\"c\",\"token\":8", 3000), ERR_LIMIT);
	world_destroy(w);
}

static void a_cooldown_continues(void)
{
	struct world *w = world_jumped(world_create());

	CHECK_EQUAL(imports(w, "root", COOLDOWN ",\"name\":\"over\",\"token\":6", 0), OK);
	CHECK(got(w, opens(w, "bob", "over@every=1h,try"), OK));
	CHECK_EQUAL(
		imports(w, "root", COOLDOWN ",\"name\":\"over\",\"token\":6", 3000), ERR_EXISTS);
	for (int i = 0; i < 2; i++)
		CHECK_EQUAL(imports(w, "root", COOLDOWN ",\"name\":\"a\",\"token\":7", 3000), OK);
	world_restart(w, false, true);
	advance(w, 2999);
	CHECK(got(w, opens(w, "bob", "a@every=1h,try"), ERR_WOULD_WAIT));
	advance(w, 1);
	CHECK(got(w, opens(w, "bob", "a@every=1h,try"), OK));
	world_destroy(w);
}

static void a_cooldown_lets_others_pass_a_group(void)
{
	struct world *w = world_jumped(world_create());

	opens(w, "bob", "a");
	opens(w, "carol", "a+b@every=1s");
	const uint64_t behind = opens(w, "dave", "b");

	CHECK(pending(w, behind));
	CHECK_EQUAL(imports(w, "root", COOLDOWN ",\"name\":\"a\",\"token\":7", 3000), OK);
	CHECK(got(w, behind, OK));
	world_stop(w);
	world_destroy(w);
}

static void the_later_freeze_stays(void)
{
	struct world *w = world_create();

	CHECK_EQUAL(imports(w, "root", FREEZE ",\"name\":\"a\"", 0), OK);
	CHECK_EQUAL(world_deadline_ms(w), NEVER);
	freezes(w, "root", "a", "2s");
	CHECK_EQUAL(imports(w, "root", FREEZE ",\"name\":\"a\"", 1000), OK);
	CHECK_EQUAL(world_deadline_ms(w), 2000);
	CHECK_EQUAL(imports(w, "root", FREEZE ",\"name\":\"a\",\"detail\":\"move\"", 3000), OK);
	CHECK_EQUAL(world_deadline_ms(w), 3000);
	CHECK(status_has(w, "\"reason\":\"move\""));
	CHECK(got(w, unfreezes(w, "alice", "a"), OK));
	world_destroy(w);
}

static void an_unlogged_import_is_owed(void)
{
	struct world *w = world_jumped(world_create());

	log_fails(w);
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"a\",\"token\":7", 3000), ERR_LOG);
	CHECK_EQUAL(imports(w, "root", LEASE ",\"name\":\"b\",\"token\":8", 3000), ERR_LOG);
	log_works(w);
	world_restart(w, true, true);
	CHECK(engine_lease(w->engine, "a") && !engine_lease(w->engine, "b"));
	world_destroy(w);
}

static void invalid_objects_change_nothing(void)
{
	static const char *const objects[] = {"nonsense", "\"uid\":1" ALICE,
		"\"event\":\"acquire\",\"name\":\"a\",\"token\":7" ALICE,
		"\"event\":\"token-jump\"",
		"\"event\":\"token-jump\",\"next_token\":9007199254740992",
		"\"event\":\"import\",\"ttl_ms\":1,\"name\":\"a\",\"token\":7",
		LEASE ",\"name\":\"b+a\",\"token\":7", LEASE ",\"name\":\"a\"",
		LEASE ",\"name\":\"a\",\"token\":1000",
		LEASE ",\"name\":\"a\",\"token\":7,\"ttl_ms\":0",
		LEASE ",\"name\":\"a\",\"token\":7,\"slots\":2",
		LEASE ",\"name\":\"a\",\"token\":7,\"slot\":0",
		LEASE ",\"name\":\"a\",\"token\":7,\"slots\":2,\"slot\":0,\"mode\":\"shared\"",
		COOLDOWN ",\"name\":\"a\"", FREEZE ",\"name\":\"files/../a\"",
		FREEZE ",\"name\":\"a\",\"label\":\"x y\""};
	struct world *w = world_jumped(world_create());
	const size_t logged = w->journal.text.len;

	for (size_t i = 0; i < sizeof(objects) / sizeof(objects[0]); i++)
		CHECK_EQUAL(imports(w, "root", objects[i], 3000), ERR_INVALID);
	CHECK_EQUAL(w->journal.text.len, logged);
	CHECK_EQUAL(engine_replay(w->engine, &(struct record){.kind = RECORD_IMPORT}), ERR_CORRUPT);
	CHECK_EQUAL(engine_replay(w->engine,
			    &(struct record){.kind = RECORD_TOKEN_JUMP, .next_token = INT64_MAX}),
		ERR_CORRUPT);
	world_destroy(w);
}

#define POOL LEASE ",\"name\":\"gpu\",\"slots\":4,\"take\":2"

static void take_and_outcomes_need_the_third_rules(void)
{
	struct world *w = world_jumped(world_create());

	w->settings.rules = 2;
	world_configure(w);
	CHECK_EQUAL(imports(w, "root", POOL ",\"token\":7,\"slot_list\":[1,3]", 3000), ERR_INVALID);
	CHECK_EQUAL(
		imports(w, "root", COOLDOWN ",\"name\":\"a\",\"token\":5,\"exit\":3", 3000), OK);
	CHECK(!log_has(w, "\"exit\""));
	w->settings.rules = 3;
	world_configure(w);
	CHECK_EQUAL(imports(w, "root", POOL ",\"token\":7,\"slot\":1", 3000), ERR_INVALID);
	CHECK_EQUAL(imports(w, "root", POOL ",\"token\":7,\"slot_list\":[1,3]", 3000), OK);
	CHECK_EQUAL(
		imports(w, "root", COOLDOWN ",\"name\":\"b\",\"token\":6,\"exit\":3", 3000), OK);
	world_restart(w, true, true);
	CHECK(status_has(w, "\"remaining_ms\":3000,\"exit\":3}"));
	opens(w, "bob", "gpu@slots=4,take=2");
	CHECK(status_has(w, "\"slot_list\":[1,3]") && status_has(w, "\"slot_list\":[0,2]"));
	world_destroy(w);
}

#define WATCH "\"event\":\"watch\",\"uid\":1001,\"overdue_ms\":"

static void a_watch_is_imported_once(void)
{
	struct world *w = world_limited(LIMIT_JOBS, 1, 4);

	CHECK_EQUAL(imports(w, "root", WATCH "0,\"name\":\"a\"", 0), ERR_INVALID);
	CHECK_EQUAL(imports(w, "root", WATCH "34560000001,\"name\":\"a\"", 0), ERR_INVALID);
	CHECK_EQUAL(imports(w, "root", WATCH "1,\"names\":[\"a\",\"b\"]", 0), ERR_INVALID);
	CHECK_EQUAL(imports(w, "root", WATCH "34560000000,\"name\":\"a\"", 0), OK);
	CHECK_EQUAL(imports(w, "root", WATCH "7,\"name\":\"a\"", 0), OK);
	CHECK_EQUAL(imports(w, "root", WATCH "7,\"name\":\"b\"", 0), ERR_LIMIT);
	CHECK(log_has(w, "\"overdue_ms\":34560000000") && !log_has(w, "\"overdue_ms\":7"));
	w->settings.rules = 4;
	world_configure(w);
	CHECK_EQUAL(imports(w, "root", WATCH "7,\"name\":\"a\"", 0), ERR_INVALID);
	world_destroy(w);
}

static void labels_prefixes_and_reasons_come_along(void)
{
	struct world *w = world_jumped(world_create());

	freezes(w, "root", "a", "1h");
	CHECK_EQUAL(imports(w, "root", FREEZE ",\"name\":\"a\",\"label\":\"x\"", 3000), OK);
	CHECK_EQUAL(imports(w, "root", FREEZE ",\"name\":\"b*\",\"spares\":1", 3000), OK);
	CHECK_EQUAL(imports(w, "root", FREEZE ",\"name\":\"@all\",\"spares\":1", 3000), OK);
	CHECK_EQUAL(
		imports(w, "root", LEASE ",\"name\":\"c\",\"token\":7,\"detail\":\"why\"", 3000),
		OK);
	world_restart(w, false, true);
	CHECK(status_has(w, "\"b*\",\"spares\":true") && status_has(w, "\"@all\",\"owner\""));
	CHECK(status_has(w, "\"reason\":\"why\""));
	CHECK(got(w, unfreezes(w, "alice", "a@label=x"), OK));
	CHECK_EQUAL(engine_totals(w->engine).freezes, 3);
	world_destroy(w);
}

static void they_need_the_fifth_rules(void)
{
	struct world *w = world_jumped(world_create());

	w->settings.rules = 4;
	world_configure(w);
	CHECK_EQUAL(imports(w, "root", FREEZE ",\"name\":\"a*\"", 3000), ERR_INVALID);
	CHECK_EQUAL(
		imports(w, "root", LEASE ",\"name\":\"c\",\"token\":7,\"detail\":\"why\"", 3000),
		OK);
	CHECK(engine_lease(w->engine, "c") && !status_has(w, "why"));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"labels, prefixes and reasons come along", labels_prefixes_and_reasons_come_along},
		{"they need the fifth rules", they_need_the_fifth_rules},
		{"a watch is imported once", a_watch_is_imported_once},
		{"take and outcomes need the third rules", take_and_outcomes_need_the_third_rules},
		{"tokens only jump ahead", tokens_only_jump_ahead},
		{"a lease keeps its user, token and end", a_lease_keeps_its_user_token_and_end},
		{"a lease stays a run or a visitor", a_lease_stays_a_run_or_a_visitor},
		{"a lease gets the pools of this mount", a_lease_gets_the_pools_of_this_mount},
		{"a lease lasts its TTL at most", a_lease_lasts_its_ttl_at_most},
		{"the same lease is only extended", the_same_lease_is_only_extended},
		{"a token in use is replaced", a_token_in_use_is_replaced},
		{"a lease needs its names and its slot", a_lease_needs_its_names_and_its_slot},
		{"a cooldown continues", a_cooldown_continues},
		{"a cooldown lets others pass a group", a_cooldown_lets_others_pass_a_group},
		{"the later freeze stays", the_later_freeze_stays},
		{"an unlogged import is owed", an_unlogged_import_is_owed},
		{"invalid objects change nothing", invalid_objects_change_nothing},
	};

	return CHECK_RUN(cases);
}

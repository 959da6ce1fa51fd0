/* Tests requests that take several slots of a pool at once. */
#include <stdio.h>
#include <string.h>

#include "core/rules/slot.h"
#include "core/view/obstacle.h"
#include "harness/deed.h"

/* Returns the numbers of a request's hold, joined by commas. */
static const char *slots_of(const struct world *w, uint64_t id)
{
	static char text[SLOT_LIST_MAX * 11];
	struct record hold;
	int len = 0;

	CHECK(engine_hold(w->engine, engine_replayed(w->requests[id - 1].token), &hold) ||
		engine_hold(w->engine, w->requests[id - 1].id, &hold));
	text[0] = '\0';
	for (uint32_t i = 0; i < hold.slot.count; i++)
		len += sprintf(text + len, "%s%u", i ? "," : "", hold.slot.numbers[i]);
	return text;
}

static void a_claim_gets_the_lowest_free_slots_or_none(void)
{
	struct world *w = world_create();
	uint32_t next[3];

	CHECK_STRING(slots_of(w, opens(w, "alice", "gpu@slots=5")), "0");
	CHECK_STRING(slots_of(w, opens(w, "bob", "gpu@slots=5,take=2")), "1,2");
	CHECK(got(w, opens(w, "carol", "gpu@slots=5,take=3,try"), ERR_WOULD_WAIT));
	CHECK(got(w, takes(w, "carol", "gpu@slots=5,take=3", "1s"), ERR_EXISTS));
	closes(w, "alice", "gpu");
	slots_next(w->engine, "gpu", 3, next);
	CHECK(next[0] == 0 && next[1] == 3 && next[2] == 4);
	CHECK_STRING(slots_of(w, takes(w, "carol", "gpu@slots=5,take=3", "1s")), "0,3,4");
	CHECK(log_has(w, "\"kind\":\"lease\",\"slots\":5,\"take\":3,\"slot_list\":[0,3,4],"));
	CHECK(status_has(w, "\"slots\":5,\"take\":2,\"slot_list\":[1,2]}"));
	const uint64_t waiter = opens(w, "dave", "gpu@slots=5,take=2");

	CHECK(status_has(w, "\"waited_ms\":0,\"take\":2}"));
	breaks(w, "root", "gpu", 2);
	CHECK_STRING(slots_of(w, waiter), "1,2");
	world_destroy(w);
}

static void taking_one_is_no_take(void)
{
	struct world *w = world_create();

	opens(w, "alice", "gpu@slots=2,take=1");
	opens(w, "bob", "db@take=1");
	CHECK(log_has(w, "\"slots\":2,\"slot\":0,"));
	CHECK(!log_has(w, "\"take\"") && !status_has(w, "\"take\""));
	world_destroy(w);
}

static void later_waiters_stay_behind_a_drain(void)
{
	struct world *w = world_create();

	opens(w, "alice", "gpu@slots=3");
	opens(w, "root", "gpu@slots=3,take=3");
	opens(w, "bob", "gpu@slots=3");
	expect_from_here(w);
	opens(w, "carol", "gpu@slots=3,try");
	closes(w, "alice", "gpu");
	closes(w, "root", "gpu");
	opens(w, "root", "gpu@slots=3,take=3,timeout=1s");
	opens(w, "dave", "gpu@slots=3,take=2");
	advance(w, 1000);
	expect(w,
		"[     0] carol > acquire gpu@slots=3,try\n"
		"[     0] gpu: denied to carol, held\n"
		"[     0] carol < ERR_WOULD_WAIT\n"
		"[     0] alice > close gpu\n"
		"[     0] gpu: released by alice after 0\n"
		"[     0] gpu: granted to root, token 2\n"
		"[     0] root > close gpu\n"
		"[     0] gpu: released by root after 0\n"
		"[     0] gpu: granted to bob, token 3\n"
		"[     0] root > acquire gpu@slots=3,take=3,timeout=1s\n"
		"[     0] dave > acquire gpu@slots=3,take=2\n"
		"[  1000] gpu: denied to root, timeout\n"
		"[  1000] gpu: granted to dave, token 4\n"
		"[  1000] root < ERR_TIMEOUT\n");
	world_destroy(w);
}

static void a_group_takes_as_many_at_each_name(void)
{
	struct world *w = world_create();

	opens(w, "alice", "b@slots=4");
	CHECK_STRING(slots_of(w, opens(w, "bob", "b+a@slots=4,take=2")), "0,1,1,2");
	CHECK(status_has(w, "\"take\":2,\"slot_list\":[0,1,1,2],\"names\":[\"a\",\"b\"]"));
	const uint64_t waiter = opens(w, "carol", "a+b@slots=4,take=2");

	CHECK(pending(w, waiter));
	closes(w, "alice", "b");
	CHECK_STRING(slots_of(w, waiter), "2,3,0,3");
	world_destroy(w);
}

static void a_large_take_has_no_numbers(void)
{
	struct world *w = world_create();

	CHECK(strstr(slots_of(w, opens(w, "alice", "x@slots=999,take=128")), ",126,127"));
	CHECK_STRING(slots_of(w, opens(w, "bob", "x@slots=999,take=129")), "");
	CHECK_STRING(slots_of(w, opens(w, "carol", "x+y@slots=999,take=65")), "");
	CHECK_STRING(slots_of(w, opens(w, "dave", "x@slots=999")), "128");
	CHECK(got(w, opens(w, "erin", "x@slots=999,take=677,try"), ERR_WOULD_WAIT));
	CHECK(got(w, opens(w, "erin", "x@slots=999,take=676,try"), OK));
	CHECK(got(w, opens(w, "root", "z@slots=4294967295,take=4294967295"), OK));
	world_survive(w);
	CHECK(got(w, opens(w, "erin", "z@slots=4294967295,try"), ERR_WOULD_WAIT));
	CHECK(got(w, opens(w, "erin", "z@slots=4294967295,take=2,try"), ERR_WOULD_WAIT));
	world_destroy(w);
}

static void holds_and_waiters_survive_a_restart(void)
{
	for (int checkpoint = 0; checkpoint < 2; checkpoint++) {
		struct world *w = world_create();

		opens(w, "alice", "b@slots=5,take=2");
		const uint64_t lease = takes(w, "bob", "a+b@slots=5,take=2", "1h");

		breaks(w, "root", "b", 1);
		opens(w, "carol", "b@slots=5"); /* has a number of the lost hold */
		const uint64_t waiter = opens(w, "dave", "b@slots=5,take=3");

		if (checkpoint)
			world_checkpoint(w);
		world_survive(w);
		CHECK_STRING(slots_of(w, lease), "0,1,2,3");
		CHECK(pending(w, waiter));
		closes(w, "carol", "b");
		CHECK_STRING(slots_of(w, waiter), "0,1,4");
		world_destroy(w);
	}
}

static void another_take_is_another_request(void)
{
	struct world *w = world_create();

	takes(w, "alice", "gpu@slots=4,take=2", "1s");
	CHECK(got(w, takes(w, "alice", "gpu@slots=4,take=2,reenter", "1s"), OK));
	CHECK(got(w, takes(w, "alice", "gpu@slots=4,reenter", "1s"), ERR_EXISTS));
	opens(w, "bob", "gpu@slots=4,take=3");
	const uint64_t next = opens(w, "carol", "gpu@slots=4,take=4");

	interrupted(w, "bob", "gpu");
	const uint64_t smaller = opens(w, "bob", "gpu@slots=4,take=2");

	advance(w, 1000);
	CHECK(got(w, next, OK) && pending(w, smaller));
	world_destroy(w);
}

static void a_pool_deadlocks_if_too_few_slots_can_come_back(void)
{
	struct world *w = world_suspicious();

	opens(w, "alice", "gpu@slots=4,take=2");
	opens(w, "bob", "gpu@slots=4");
	const uint64_t enough = opens(w, "alice", "gpu@slots=4,take=2");

	advance(w, 5000);
	CHECK(pending(w, enough));
	closes(w, "bob", "gpu");
	closes_id(w, enough);
	opens(w, "bob", "gpu@slots=4");
	const uint64_t too_many = opens(w, "alice", "gpu@slots=4,take=3");

	advance(w, 500);
	CHECK(got(w, too_many, ERR_DEADLOCK));
	opens(w, "root", "gpu@slots=4,take=4");
	const uint64_t behind_drain = opens(w, "bob", "gpu@slots=4");

	advance(w, 500);
	CHECK(got(w, behind_drain, ERR_DEADLOCK));
	CHECK_EQUAL(world_answers(w, ERR_DEADLOCK), 2);
	world_destroy(w);
}

static void a_refusal_names_the_pool_that_is_short(void)
{
	struct world *w = world_create();
	struct obstacle found;
	struct spec spec;

	opens(w, "alice", "a@slots=4");
	opens(w, "bob", "b@slots=4,take=3");
	CHECK(obstacle_shortage(w->engine, spec_of("a+b+c@slots=4,take=2", &spec), &found));
	CHECK(found.kind == OBSTACLE_HOLD && found.free == 1 && found.slots == 4);
	CHECK_STRING(found.name, "b");
	CHECK(!obstacle_shortage(w->engine, spec_of("a+c@slots=4,take=3", &spec), &found));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"the lowest free slots or none", a_claim_gets_the_lowest_free_slots_or_none},
		{"taking one is no take", taking_one_is_no_take},
		{"later waiters stay behind a drain", later_waiters_stay_behind_a_drain},
		{"a group takes as many at each name", a_group_takes_as_many_at_each_name},
		{"a large take has no numbers", a_large_take_has_no_numbers},
		{"holds and waiters survive a restart", holds_and_waiters_survive_a_restart},
		{"another take is another request", another_take_is_another_request},
		{"a pool can deadlock", a_pool_deadlocks_if_too_few_slots_can_come_back},
		{"a refusal names the pool that is short", a_refusal_names_the_pool_that_is_short},
	};

	return CHECK_RUN(cases);
}

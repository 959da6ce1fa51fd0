/* Tests fair names, the commands that cancel a waiter or put it first, and a waiter's reason. */
#include <stdio.h>
#include <string.h>

#include "harness/declared_deed.h"
#include "harness/deed.h"
#include "harness/replicas.h"

static void users_take_turns_at_a_mutex(void)
{
	struct world *w = world_create();

	declares(w, "m", 0666);
	const uint64_t c1 = opens(w, "cy/1", "m"), c2 = opens(w, "cy/2", "m"),
		       c3 = opens(w, "cy/3", "m");
	const uint64_t a1 = opens(w, "ada/1", "m"), a2 = opens(w, "ada/2", "m");

	CHECK_EQUAL(redeclares(w, "m", "m@fair"), OK);
	CHECK(status_has(w, "\"fair\":true"));
	const uint64_t order[] = {c1, a1, opens(w, "bo", "m"), c2, a2, c3};

	for (size_t i = 0; i < sizeof(order) / sizeof(*order); i++) {
		CHECK(got(w, order[i], OK));
		closes_id(w, order[i]);
	}
	world_destroy(w);
}

static void take_counts_while_it_is_held(void)
{
	struct world *w = world_create();

	declares(w, "p@slots=4,fair", 0666);
	opens(w, "ada/1", "p@slots=4,take=2");
	opens(w, "bo/1", "p@slots=4");
	opens(w, "cy", "p@slots=4");
	const uint64_t more = opens(w, "ada/2", "p@slots=4"), less = opens(w, "bo/2", "p@slots=4");

	closes(w, "cy", "p");
	CHECK(got(w, less, OK) && pending(w, more));
	world_destroy(w);
}

static void a_group_passes_only_its_equals(void)
{
	struct world *w = world_create();

	declares(w, "a@fair", 0666);
	declares(w, "b@fair", 0666);
	const uint64_t held = opens(w, "cy/1", "a+b"), equal = opens(w, "cy/2", "a+b"),
		       passing = opens(w, "ada", "a+b"), other = opens(w, "cy/3", "a+c"),
		       late = opens(w, "bo", "a+b");
	const uint64_t order[] = {held, passing, equal, other, late};

	for (size_t i = 0; i < sizeof(order) / sizeof(*order); i++) {
		CHECK(got(w, order[i], OK));
		closes_id(w, order[i]);
	}
	world_destroy(w);
}

static void a_slot_keeps_the_order_of_its_pool(void)
{
	struct world *w = world_create();

	declares(w, "g@slots=named", 0666);
	declares(w, "g.0@fair", 0666);
	const uint64_t held = opens(w, "cy/1", "g.0"), next = opens(w, "cy/2", "g.0");

	opens(w, "ada", "g.0");
	closes_id(w, held);
	CHECK(got(w, next, OK));
	world_destroy(w);
}

static void requests_for_a_busy_slot_leave_the_turn(void)
{
	struct world *w = world_create();
	char who[16];

	declares(w, "g@slots=named,fair", 0666);
	declares(w, "g.0", 0666);
	declares(w, "g.1", 0666);
	opens(w, "bo/1", "g.0");
	const uint64_t held = opens(w, "bo/2", "g");

	opens(w, "bo/3", "g");
	for (int i = 1; i < 64; i++) {
		snprintf(who, sizeof(who), "ada/%d", i);
		opens(w, who, "g.0");
	}
	const uint64_t any = opens(w, "ada", "g");

	closes_id(w, held);
	CHECK(got(w, any, OK));
	world_destroy(w);
}

static void latest_replaces_a_waiter_that_was_put_first(void)
{
	struct world *w = world_create();

	opens(w, "root", "x");
	opens(w, "ada/1", "x@latest");
	interrupted(w, "ada/1", "x");
	const uint64_t first = opens(w, "ada/2", "x@latest");

	CHECK(got(w, promotes(w, "root", "x", "ada"), OK));
	opens(w, "ada/3", "x@latest");
	CHECK(got(w, first, ERR_SUPERSEDED));
	world_destroy(w);
}

static void a_waiter_is_cancelled(void)
{
	struct world *w = world_create();

	opens(w, "ada", "a");
	opens(w, "bo", "a+b");
	opens(w, "cy", "b");
	expect_from_here(w);
	CHECK(got(w, cancels(w, "root", "a", "ada"), ERR_ABSENT));
	CHECK(got(w, cancels(w, "root", "a+c", "bo"), ERR_ABSENT));
	CHECK(got(w, cancels(w, "root", "c", "bo"), ERR_ABSENT));
	CHECK(got(w, cancels(w, "cy", "a", "bo"), ERR_PERMISSION));
	expect_from_here(w);
	CHECK(got(w, cancels(w, "root", "a+b", "bo"), OK));
	expect(w,
		"[     0] root > cancel bo at a+b\n"
		"[     0] a+b: cancel of bo by uid 0\n"
		"[     0] a+b: denied to bo, cancelled\n"
		"[     0] b: granted to cy, token 2\n"
		"[     0] bo < ERR_CANCELLED\n");
	world_destroy(w);
}

static void an_owner_steers_its_own_names(void)
{
	struct world *w = world_create();

	declares(w, "a", 0666);
	gives(w, "a", "maria", 0666);
	opens(w, "ada", "a");
	opens(w, "bo", "a+b");
	opens(w, "cy", "a");
	CHECK(got(w, promotes(w, "cy", "a", "cy"), ERR_PERMISSION));
	CHECK(got(w, promotes(w, "maria", "a", "bo"), ERR_PERMISSION));
	CHECK(got(w, promotes(w, "maria", "a", "cy"), OK));
	CHECK(status_has(w, "\"first\":true"));
	CHECK(got(w, cancels(w, "maria", "a", "bo"), OK));
	world_destroy(w);
}

static void first_passes_turns_but_no_freeze(void)
{
	struct world *w = world_create();

	declares(w, "m@fair", 0666);
	const uint64_t held = opens(w, "cy/1", "m"), turn = opens(w, "ada", "m@frozen=wait"),
		       urgent = opens(w, "cy/2", "m@frozen=wait");

	freezes(w, "root", "m", "1s");
	promotes(w, "root", "m", "cy");
	closes_id(w, held);
	CHECK(pending(w, urgent));
	advance(w, 1000);
	CHECK(got(w, urgent, OK) && pending(w, turn));
	world_destroy(w);
}

static void a_command_needs_the_log(void)
{
	struct world *w = world_create();

	opens(w, "ada", "a");
	const uint64_t waiter = opens(w, "bo", "a");

	w->unlogged = true;
	CHECK(got(w, cancels(w, "root", "a", "bo"), ERR_LOG) && pending(w, waiter));
	w->unlogged = false;
	world_destroy(w);
}

static void first_survives_a_crash(void)
{
	struct world *w = world_create();
	const uint64_t held = opens(w, "ada", "p@slots=2");

	opens(w, "dan", "p@slots=2");
	opens(w, "bo", "p@slots=2");
	const uint64_t urgent = opens(w, "cy", "p@slots=2,take=2");

	promotes(w, "root", "p", "cy");
	w->requests[urgent - 1].first = true;
	closes_id(w, held);
	world_survive(w);
	closes(w, "dan", "p");
	CHECK(got(w, urgent, OK));
	world_destroy(w);
}

/* Only a waiter that passes closes this cycle, long after the last look at the other one. */
static void a_late_cycle_is_found_soon(void)
{
	struct world *w = world_suspicious();

	declares(w, "p@slots=3,fair", 0666);
	opens(w, "ada/1", "p@slots=3");
	opens(w, "ada/2", "p@slots=3,take=2");
	const uint64_t waiter = opens(w, "ada/3", "p@slots=3");

	seen(w, "ada/3", w->n_requests - 1, false);
	for (int i = 0; i < 60; i++) {
		advance(w, 60000);
		world_suspect(w);
	}
	CHECK(pending(w, waiter));
	opens(w, "bo", "p@slots=3,take=3");
	advance(w, 1000);
	world_suspect(w);
	CHECK(got(w, waiter, ERR_DEADLOCK));
	world_destroy(w);
}

static void a_waiter_shows_its_reason(void)
{
	struct world *w = world_create();

	opens(w, "ada", "a");
	const uint64_t waiter = opens(w, "bo", "a@reason= my%2c 50% a%2Fb%25 ,ttl=1s");

	CHECK(status_has(w, "\"reason\":\"my, 50% a/b%\""));
	closes(w, "ada", "a");
	CHECK(log_has(w, "\"detail\":\"my, 50% a/b%\""));
	CHECK(got(w, explains(w, waiter, "my, 50% a/b%"), OK));
	CHECK(got(w, opens(w, "cy", "b@reason="), OK));
	world_destroy(w);
}

static void a_long_reason_is_cut_between_characters(void)
{
	char text[SPEC_MAX + 1];
	struct spec spec;

	snprintf(text, sizeof(text), "a@reason=%0*d\xc3\xa4 and more", REASON_MAX - 1, 0);
	CHECK_EQUAL(strlen(spec_of(text, &spec)->reason), REASON_MAX - 1);
}

static void a_waiter_is_named_by_its_pid(void)
{
	static const char *const wrong[] = {
		"a@waiter=0", "a@waiter=x:1", "a@waiter=1:", "a@waiter=1,try"};
	struct spec spec;

	CHECK(spec_of("a@waiter=1316", &spec)->waiter.pid == 1316 && spec.waiter.host == 0);
	CHECK(spec_of("a@waiter=3:1316", &spec)->waiter.pid == 1316 && spec.waiter.host == 3);
	for (size_t i = 0; i < sizeof(wrong) / sizeof(*wrong); i++)
		CHECK(spec_parse(wrong[i], strlen(wrong[i]), &(struct spec_defaults){}, &spec) !=
			OK);
}

static void a_name_with_two_dots_is_no_slot(void)
{
	struct world *w = world_create();

	opens(w, "ada", "g.a.b");
	declares(w, "g@slots=named", 0666);
	declares(w, "g.z", 0666);
	CHECK(got(w, opens(w, "bo", "g"), OK));
	CHECK(status_has(w, "\"g.z\"") && !status_has(w, "\"name\":\"a.b\""));
	world_destroy(w);
}

static void another_host_loads_the_places(void)
{
	struct world *w = cluster_create();

	opens(w, "ada/1", "a");
	opens(w, "bo", "a@reason=thesis");
	opens(w, "root", "a");
	CHECK(got(w, promotes(w, "root", "a", "root"), OK));
	for (uint64_t host = 0; host < HOSTS; host++)
		cluster_rejoin(w, host);
	check_state(w);
	closes(w, "ada/1", "a");
	closes(w, "root", "a");
	check_logs();
	CHECK(log_has(w, "\"detail\":\"thesis\""));
	cluster_destroy(w);
}

/* Returns the names of the hold that takes three of eleven numbered slots under these rules. */
static const char *three_of_eleven(uint32_t rules)
{
	static struct record hold;
	struct world *w = world_create();
	char slot[16];

	w->settings.rules = rules;
	world_configure(w);
	CHECK_EQUAL(declares(w, "m@fair", 0666), rules < 8 ? ERR_INVALID : OK);
	declares(w, "g@slots=named", 0666);
	for (int i = 0; i <= 10; i++) {
		snprintf(slot, sizeof(slot), "g.%d", i);
		declares(w, slot, 0666);
	}
	CHECK(engine_hold(w->engine, opens(w, "ada", "g@take=3"), &hold));
	opens(w, "bo", "g.9+g.10+g.0");
	CHECK(status_has(w, "{\"g\":[\"0\",\"9\",\"10\"]}"));
	CHECK(status_has(w, "{\"name\":\"9\",\"out\":null},{\"name\":\"10\""));
	world_destroy(w);
	return hold.names;
}

static void slots_sort_as_numbers(void)
{
	CHECK_STRING(three_of_eleven(8), "g+g.0+g.1+g.2");
	CHECK_STRING(three_of_eleven(7), "g+g.0+g.1+g.10");
}

static void a_freeze_logs_the_wait_that_it_ends(void)
{
	struct world *w = world_create();

	opens(w, "ada", "a");
	opens(w, "bo", "a");
	advance(w, 1234);
	freezes(w, "root", "a", "1s");
	CHECK(log_has(w, "\"waited_ms\":1234"));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"users take turns at a mutex", users_take_turns_at_a_mutex},
		{"take counts while it is held", take_counts_while_it_is_held},
		{"a group passes only its equals", a_group_passes_only_its_equals},
		{"a slot keeps the order of its pool", a_slot_keeps_the_order_of_its_pool},
		{"requests for a busy slot leave the turn",
			requests_for_a_busy_slot_leave_the_turn},
		{"latest replaces a waiter that was put first",
			latest_replaces_a_waiter_that_was_put_first},
		{"a waiter is cancelled", a_waiter_is_cancelled},
		{"an owner steers its own names", an_owner_steers_its_own_names},
		{"first passes turns, but no freeze", first_passes_turns_but_no_freeze},
		{"a command needs the log", a_command_needs_the_log},
		{"first survives a crash", first_survives_a_crash},
		{"a late cycle is found soon", a_late_cycle_is_found_soon},
		{"a waiter shows its reason", a_waiter_shows_its_reason},
		{"a long reason is cut between characters",
			a_long_reason_is_cut_between_characters},
		{"a waiter is named by its pid", a_waiter_is_named_by_its_pid},
		{"a name with two dots is no slot", a_name_with_two_dots_is_no_slot},
		{"another host loads the places", another_host_loads_the_places},
		{"slots sort as numbers", slots_sort_as_numbers},
		{"a freeze logs the wait that it ends", a_freeze_logs_the_wait_that_it_ends},
	};

	return CHECK_RUN(cases);
}

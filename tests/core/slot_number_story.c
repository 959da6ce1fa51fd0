/* Tests which slot numbers the holders of a pool get. */
#include <string.h>

#include "core/rules/slot.h"
#include "harness/story.h"

#define NO_SLOT UINT32_MAX

/* Returns the number of a request's hold at the n-th of its names. */
static uint32_t slot_of(const struct world *w, uint64_t id, uint32_t n)
{
	struct record hold;

	CHECK(engine_hold(w->engine, w->requests[id - 1].id, &hold));
	return n < hold.slot.count ? hold.slot.numbers[n] : NO_SLOT;
}

static uint32_t next_of(const struct world *w, const char *name)
{
	uint32_t slot;

	slots_next(w->engine, name, 1, &slot);
	return slot;
}

static bool line_has(const struct world *w, uint64_t id, const char *part)
{
	const struct view view = world_view(w, w->engine);
	struct text text = {0};
	bool has;

	CHECK(view_hold(&view, id, &text));
	has = memmem(text.data, text.len, part, strlen(part));
	text_finish(&text);
	return has;
}

static void a_holder_gets_the_lowest_free_number(void)
{
	struct world *w = world_create();

	CHECK_EQUAL(slot_of(w, opens(w, "alice", "gpu@slots=3"), 0), 0);
	CHECK_EQUAL(slot_of(w, takes(w, "bob", "gpu@slots=3", "1s"), 0), 1);
	CHECK_EQUAL(slot_of(w, opens(w, "carol", "gpu@slots=3"), 0), 2);
	const uint64_t waiter = opens(w, "dave", "gpu@slots=3");

	advance(w, 1000);
	CHECK(line_has(w, waiter, "\"token\":4,\"slot\":1,"));
	closes(w, "carol", "gpu");
	breaks(w, "root", "gpu", 1);
	CHECK_EQUAL(slot_of(w, opens(w, "erin", "gpu@slots=3"), 0), 0);
	CHECK_EQUAL(slot_of(w, opens(w, "erin", "one@slots=1"), 0), NO_SLOT);
	CHECK_EQUAL(slot_of(w, opens(w, "erin", "all@shared"), 0), NO_SLOT);
	world_destroy(w);
}

static void the_next_number_is_known_before_the_grant(void)
{
	struct world *w = world_create();

	CHECK_EQUAL(next_of(w, "gpu"), 0);
	opens(w, "alice", "gpu@slots=2");
	CHECK_EQUAL(next_of(w, "gpu"), 1);
	opens(w, "bob", "gpu@slots=2");
	CHECK_EQUAL(next_of(w, "gpu"), 2);
	closes(w, "alice", "gpu");
	CHECK_EQUAL(next_of(w, "gpu"), 0);
	world_destroy(w);
}

static void a_group_gets_a_number_at_each_name(void)
{
	struct world *w = world_create();

	opens(w, "alice", "b@slots=2");
	CHECK(line_has(w, opens(w, "bob", "b+a@slots=2"), "\"slot_list\":[0,1],"));
	CHECK(log_has(w, "\"slots\":2,\"slot_list\":[0,1],"));
	CHECK(status_has(w, "\"slot\":0,\"names\"") && status_has(w, "\"slot\":1,\"names\""));
	world_destroy(w);
}

static void numbers_survive_a_restart(void)
{
	for (int checkpoint = 0; checkpoint < 2; checkpoint++) {
		struct world *w = world_create();

		opens(w, "alice", "b@slots=3");
		const uint64_t group = opens(w, "bob", "a+b@slots=3");

		breaks(w, "root", "b", 1);
		opens(w, "carol", "b@slots=3"); /* has the number of the lost hold */
		const uint64_t last = opens(w, "dave", "b@slots=3");

		closes(w, "carol", "b");
		if (checkpoint)
			world_checkpoint(w);
		world_survive(w);
		CHECK(slot_of(w, group, 0) == 0 && slot_of(w, group, 1) == 1);
		CHECK_EQUAL(slot_of(w, last, 0), 2);
		CHECK_EQUAL(slot_of(w, opens(w, "erin", "b@slots=3"), 0), 0);
		world_destroy(w);
	}
}

/* The engine looks at 4096 numbers at a time. */
static void a_crowd_is_numbered_too(void)
{
	struct world *w = world_create();

	for (uint32_t i = 0; i < 4100; i++)
		CHECK_EQUAL(slot_of(w, opens(w, "alice", "x@slots=5000"), 0), i);
	closes_id(w, 4098);
	closes_id(w, 4096);
	CHECK_EQUAL(slot_of(w, opens(w, "bob", "x@slots=5000"), 0), 4095);
	CHECK_EQUAL(slot_of(w, opens(w, "bob", "x@slots=5000"), 0), 4097);
	world_destroy(w);
}

static void the_first_rules_give_no_number(void)
{
	struct world *w = world_create();

	w->settings.rules = 1;
	world_configure(w);
	const uint64_t old = opens(w, "alice", "gpu@slots=2");

	CHECK(!log_has(w, "\"slot\"") && !status_has(w, "\"slot\""));
	w->settings.rules = 2;
	world_configure(w);
	CHECK_EQUAL(slot_of(w, opens(w, "bob", "gpu@slots=2"), 0), 0);
	world_survive(w);
	CHECK_EQUAL(slot_of(w, old, 0), NO_SLOT);
	world_destroy(w);
}

static void a_line_has_no_more_numbers_than_a_group_has_names(void)
{
	for (uint32_t count = GROUP_MAX; count <= GROUP_MAX + 1; count++) {
		struct record record = record_new(RECORD_ACQUIRE, 0);
		struct text text = {0};

		for (uint32_t i = 0; i < count; i++)
			text_put(&text, i == 0 ? "{\"slot_list\":[0" : ",0");
		text_put(&text, "]}");
		struct scan scan = {.at = text.data, .end = text.data + text.len};

		CHECK_EQUAL(record_read(&scan, &record, NULL, NULL),
			count > GROUP_MAX ? ERR_CORRUPT : OK);
		text_finish(&text);
	}
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a holder gets the lowest free number", a_holder_gets_the_lowest_free_number},
		{"the next number is known", the_next_number_is_known_before_the_grant},
		{"a group gets a number at each name", a_group_gets_a_number_at_each_name},
		{"numbers survive a restart", numbers_survive_a_restart},
		{"a crowd is numbered too", a_crowd_is_numbered_too},
		{"the first rules give no number", the_first_rules_give_no_number},
		{"a line has room for a group", a_line_has_no_more_numbers_than_a_group_has_names},
	};

	return CHECK_RUN(cases);
}

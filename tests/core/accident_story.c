/* Stories about the requests that a host does not step, because they would end another's lease or freeze by accident. */
#include "core/rules/accident.h"
#include "harness/story.h"

static void checked_step(struct engine *engine, const struct event *event, struct effects *fx)
{
	const enum err err = accident_is_possible(event->kind)
		? accident_check(engine, event, event->who.process.host, event->now.boot_ns)
		: OK;

	if (err == OK)
		engine_step(engine, event, fx);
	else
		effects_answer(fx, event->request, event->id, err);
}

static struct world *world_checked(void)
{
	struct world *w = world_create();

	w->step = checked_step;
	return w;
}

static void an_admin_removes_only_its_own_lease(void)
{
	struct world *w = world_checked();

	takes(w, "alice", "a", "1h");
	takes(w, "root", "b", "1h");
	CHECK(got(w, removes(w, "root", "a"), ERR_PERMISSION));
	CHECK(got(w, removes(w, "root", "b"), OK));
	CHECK(got(w, removes(w, "alice", "a"), OK));
	world_destroy(w);
}

static void a_freeze_is_shortened_only_knowingly(void)
{
	struct world *w = world_checked();

	opens(w, "alice", "a");
	CHECK(got(w, freezes(w, "alice", "a", "2h"), OK));
	CHECK(got(w, freezes(w, "alice", "a", "1h repairs"), OK));
	CHECK(got(w, freezes(w, "root", "a", "1m"), ERR_EXISTS));
	CHECK(got(w, freezes(w, "root", "a", "1m upgrade"), ERR_EXISTS));
	CHECK(got(w, freezes(w, "root", "a", "1m repairs"), OK));
	CHECK(got(w, freezes(w, "alice", "a@label=x", "1h"), OK));
	CHECK(got(w, freezes(w, "root", "a@label=x", "1m"), OK));
	CHECK(got(w, unfreezes(w, "root", "a"), OK));
	CHECK(got(w, freezes(w, "alice", "a", "1h"), OK));
	CHECK(got(w, unfreezes(w, "root", "a"), ERR_PERMISSION));
	struct event lift = {
		.kind = EVENT_UNFREEZE, .name = "a", .who.privileged = true, .freezer = 1 + 1002};

	CHECK_EQUAL(accident_check(w->engine, &lift, 0, w->now.boot_ns), ERR_ABSENT);
	lift.freezer = 1 + 1001;
	CHECK_EQUAL(accident_check(w->engine, &lift, 0, w->now.boot_ns), OK);
	CHECK(got(w, freezes(w, "root", "a", "3598s"), OK));
	world_destroy(w);
}

static void a_hold_gives_no_right_over_a_freeze(void)
{
	struct world *w = world_checked();

	opens(w, "alice", "a");
	freezes(w, "root", "a", "1h");
	CHECK(got(w, unfreezes(w, "alice", "a"), ERR_PERMISSION));
	CHECK(got(w, freezes(w, "alice", "a", "2h"), ERR_PERMISSION));
	CHECK(got(w, unfreezes(w, "bob", "a"), ERR_PERMISSION));
	CHECK(!log_has(w, "unfreeze"));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"an admin removes only its own lease", an_admin_removes_only_its_own_lease},
		{"a freeze is shortened only knowingly", a_freeze_is_shortened_only_knowingly},
		{"a hold gives no right over a freeze", a_hold_gives_no_right_over_a_freeze},
	};

	return CHECK_RUN(cases);
}

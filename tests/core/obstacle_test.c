/* Tests that the engine can name what blocked a refused request: a holder, a waiter, a freeze, a limit or a deadlock. */
#include <string.h>

#include "core/rules/freeze.h"
#include "core/rules/named_queue.h"
#include "core/view/obstacle.h"
#include "core/state/user.h"
#include "harness/declared_deed.h"
#include "harness/deed.h"
#include "harness/job_deed.h"

#define ALICE 1001 /* the story's numbers for users and their processes */
#define BOB 1002

static void a_holder_or_the_first_waiter(void)
{
	struct world *w = world_create();
	struct obstacle found;

	CHECK(!obstacle_user(w->engine, "free", &found));
	opens(w, "alice", "a");
	takes(w, "bob", "b", "1m");
	CHECK(obstacle_user(w->engine, "free+a", &found));
	CHECK_EQUAL(found.kind, OBSTACLE_HOLD);
	CHECK(!found.lease);
	CHECK_EQUAL(found.pid, ALICE);
	CHECK_EQUAL(found.token, 1);
	CHECK_STRING(found.name, "a");
	CHECK_STRING(found.owner, "alice");
	CHECK(obstacle_user(w->engine, "b", &found));
	CHECK(found.lease);
	/* A group that waits for `a` is in front of everybody at `c`, which is free. */
	opens(w, "bob", "a+c");
	CHECK(obstacle_user(w->engine, "c", &found));
	CHECK_EQUAL(found.kind, OBSTACLE_WAITER);
	CHECK_EQUAL(found.pid, BOB);
	closes(w, "alice", "a");
	closes(w, "bob", "a+c");
	world_destroy(w);
}

static void a_freeze(void)
{
	struct world *w = world_create();
	struct obstacle found;

	CHECK(!obstacle_freeze(w->engine, "a+b", "", &found));
	freezes(w, "root", "@all", "1h");
	CHECK(obstacle_freeze(w->engine, "a", "", &found));
	CHECK_STRING(found.name, FREEZE_ALL);
	freezes(w, "root", "b", "2h new disks");
	CHECK(obstacle_freeze(w->engine, "a+b", "", &found));
	CHECK_EQUAL(found.kind, OBSTACLE_FREEZE);
	CHECK_STRING(found.name, "b");
	CHECK_STRING(found.owner, "root");
	CHECK_STRING(found.reason, "new disks");
	CHECK_EQUAL(found.until_wall_ms, w->now.wall_ms + 7200000);
	world_destroy(w);
}

static void other_slots(void)
{
	struct world *w = world_create();
	struct spec spec = {.names = "free+gpu", .slots = 2};
	struct obstacle found;

	opens(w, "alice", "gpu@slots=4");
	CHECK(obstacle_slots(w->engine, &spec, &found));
	CHECK_EQUAL(found.kind, OBSTACLE_SLOTS);
	CHECK_EQUAL(found.count, 4);
	CHECK_STRING(found.name, "gpu");
	CHECK_STRING(found.owner, "alice");
	spec.slots = 4;
	CHECK(!obstacle_slots(w->engine, &spec, &found));
	closes(w, "alice", "gpu");
	world_destroy(w);
}

/* Returns a world with the pool gpu, whose slots are 0, 1 and 2. */
static struct world *world_of_three(void)
{
	struct world *w = world_create();

	declares(w, "gpu@slots=named", 0666);
	declares(w, "gpu.0", 0666);
	declares(w, "gpu.1", 0666);
	declares(w, "gpu.2", 0666);
	return w;
}

/* Returns a spec with the pools of its slots among its names. It is valid until the next call. */
static const struct spec *whole(const struct world *w, const char *text)
{
	static struct spec spec;
	char pools[SPEC_MAX + 1];

	spec_of(text, &spec);
	CHECK_EQUAL(named_complete(w->engine, &spec, pools), OK);
	return &spec;
}

static void options_of_named_slots(void)
{
	struct world *w = world_of_three();
	struct obstacle found;
	struct spec spec;

	CHECK(!obstacle_slots(w->engine, spec_of("a+gpu@take=2", &spec), &found));
	CHECK(obstacle_slots(w->engine, spec_of("a+gpu.1@shared", &spec), &found));
	CHECK_EQUAL(found.kind, OBSTACLE_POOL);
	CHECK_STRING(found.name, "gpu");
	CHECK(obstacle_slots(w->engine, spec_of("a@take=2", &spec), &found));
	CHECK_EQUAL(found.kind, OBSTACLE_TAKE);
	world_destroy(w);
}

static void slots_out_of_service(void)
{
	struct world *w = world_of_three();
	struct obstacle found;

	CHECK(!obstacle_service(w->engine, whole(w, "a+gpu@take=3"), &found));
	CHECK(obstacle_service(w->engine, whole(w, "gpu.9"), &found));
	CHECK_EQUAL(found.kind, OBSTACLE_NO_SLOT);
	CHECK_STRING(found.name, "gpu.9");
	freezes(w, "root", "gpu.0", "1h smoke");
	gives(w, "gpu.2", "alice", 0644);
	CHECK(obstacle_service(w->engine, whole(w, "gpu@take=2"), &found));
	CHECK_EQUAL(found.kind, OBSTACLE_SERVICE);
	CHECK_EQUAL(found.slots, 1);
	CHECK_EQUAL(found.count, 2);
	CHECK_STRING(found.out, "0 is frozen (smoke), 2 admits fewer users than the pool");
	CHECK(!obstacle_service(w->engine, whole(w, "gpu.2@take=2"), &found));
	for (char file[] = "gpu.a"; file[4] <= 'z'; file[4]++)
		declares(w, file, 0644);
	CHECK(obstacle_service(w->engine, whole(w, "gpu@take=2"), &found));
	CHECK_STRING(found.out + strlen(found.out) - strlen("pool, ..."), "pool, ...");
	world_destroy(w);
}

static void users_of_named_slots(void)
{
	struct world *w = world_of_three();
	struct obstacle found;

	opens(w, "alice", "gpu.0");
	opens(w, "bob", "gpu.1+zip");
	CHECK(!obstacle_named(w->engine, whole(w, "gpu"), &found));
	CHECK(obstacle_named(w->engine, whole(w, "gpu@take=2"), &found));
	CHECK(found.kind == OBSTACLE_HOLD && found.slots == 3 && found.free == 1);
	CHECK(obstacle_named(w->engine, whole(w, "gpu.1"), &found));
	CHECK_STRING(found.name, "gpu.1");
	CHECK(obstacle_named(w->engine, whole(w, "gpu+zip"), &found));
	CHECK_STRING(found.name, "zip");
	opens(w, "carol", "gpu.0+gpu.2");
	CHECK(obstacle_named(w->engine, whole(w, "gpu"), &found));
	CHECK_EQUAL(found.kind, OBSTACLE_WAITER);
	CHECK_STRING(found.owner, "carol");
	opens(w, "dave", "gpu@take=2");
	CHECK(obstacle_named(w->engine, whole(w, "gpu"), &found));
	CHECK_STRING(found.owner, "dave");
	world_destroy(w);
}

static void a_label_in_a_pool(void)
{
	struct world *w = world_of_three();
	struct obstacle found;

	takes(w, "alice", "gpu", "1m");
	CHECK(obstacle_label(w->engine, whole(w, "a+gpu"), ALICE, "alice", &found));
	CHECK_STRING(found.name, "gpu");
	CHECK(!obstacle_label(w->engine, whole(w, "gpu.1"), ALICE, "alice", &found));
	CHECK(!obstacle_label(w->engine, whole(w, "gpu"), ALICE, "other", &found));
	world_destroy(w);
}

static void a_limit(void)
{
	static const enum limit limits[] = {LIMIT_WAITERS, LIMIT_HOLDS, LIMITS};
	struct world *w = world_limited(LIMIT_HOLDS, 2, 3);
	struct obstacle found;

	obstacle_limit(
		w->engine, ALICE, limits, 1, 1, &found); /* none is reached: it was the last */
	CHECK_EQUAL(found.limit, LIMIT_HOLDS);
	CHECK_EQUAL(found.count, 0);
	opens(w, "alice", "a");
	opens(w, "alice", "b");
	obstacle_limit(w->engine, ALICE, limits, 1, 1, &found);
	CHECK_EQUAL(found.kind, OBSTACLE_LIMIT);
	CHECK(!found.of_all);
	CHECK_EQUAL(found.count, 2);
	CHECK_STRING(limit_name(found.limit), "max_holds");
	opens(w, "bob", "c");
	obstacle_limit(w->engine, BOB, limits, 1, 1, &found);
	CHECK(found.of_all);
	CHECK_EQUAL(found.count, 3);
	closes(w, "alice", "a");
	closes(w, "alice", "b");
	closes(w, "bob", "c");
	world_destroy(w);
}

/* The user has nothing yet, and needs a lease and a cooldown. */
static void a_limit_with_room_for_one(void)
{
	static const enum limit limits[] = {LIMIT_LEASES, LIMITS};
	struct world *w = world_limited(LIMIT_LEASES, 2, 1);
	struct obstacle found;

	obstacle_limit(w->engine, ALICE, limits, 1, 2, &found);
	CHECK(found.of_all);
	CHECK_EQUAL(found.count, 1);
	world_destroy(w);
}

static void a_deadlock(void)
{
	struct world *w = world_suspicious();

	CHECK_STRING(engine_circle(w->engine), "");
	opens(w, "alice", "a");
	opens(w, "bob", "b");
	opens(w, "alice", "b");
	opens(w, "bob", "a");
	advance(w, 1000);
	CHECK_STRING(engine_circle(w->engine), "pid 1002 waits for a, pid 1001 waits for b");
	closes(w, "bob", "b");
	world_destroy(w);
}

static bool misleads(const struct world *w, const char *names, bool freeze)
{
	return obstacle_misnomer(w->engine, names, freeze, &(struct obstacle){});
}

static void a_name_that_misleads(void)
{
	struct world *w = world_create();

	declares(w, "*", 0666);
	declares(w, "gpu@slots=4", 0666);
	declares(w, "gpu.3", 0666);
	declares(w, "board@slots=named", 0666);
	declares(w, "board.usb0", 0666);
	CHECK(misleads(w, "all", true) && !misleads(w, "all", false));
	CHECK(misleads(w, "a+gpu.0", false) && misleads(w, "gpu.4", true));
	CHECK(!misleads(w, "gpu.5", true) && !misleads(w, "gpu.3", true) &&
		!misleads(w, "gpu.x", true));
	CHECK(misleads(w, "board.usb1", true) && !misleads(w, "board.usb0", true));
	opens(w, "alice", "gpu.0");
	CHECK(!misleads(w, "gpu.0", true));
	runs(w, "alice", "gpu.1", SUCCESS);
	CHECK(!misleads(w, "gpu.1", true));
	world_destroy(w);
}

int main(void)
{
	static const struct check_case cases[] = {
		{"a holder, or the first waiter", a_holder_or_the_first_waiter},
		{"a freeze, with its reason", a_freeze},
		{"another number of slots", other_slots},
		{"options that named slots refuse or need", options_of_named_slots},
		{"named slots that are out of service", slots_out_of_service},
		{"the holders and waiters of named slots", users_of_named_slots},
		{"a second lease in a pool under one label", a_label_in_a_pool},
		{"a limit, of the user or of all", a_limit},
		{"a limit with room for one lease", a_limit_with_room_for_one},
		{"a name that misleads", a_name_that_misleads},
		{"a circle of waiters", a_deadlock},
	};

	return CHECK_RUN(cases);
}

/* Tests the queue of a pool with named slots. */
#include <string.h>

#include "harness/declared_deed.h"
#include "harness/deed.h"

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

int main(void)
{
	static const struct check_case cases[] = {
		{"a hold has the pool and its slots", a_hold_has_the_pool_and_its_slots},
		{"a waiter holds back only what it needs", a_waiter_holds_back_only_what_it_needs},
	};

	return CHECK_RUN(cases);
}

/* Tests the option `latest`, with which a new request replaces an older request that is still waiting. */
#include <string.h>

#include "harness/story.h"

static void only_the_newest_waits(void)
{
	struct world *w = world_limited(LIMIT_WAITERS, 1, 9);

	opens(w, "alice", "x@latest");
	opens(w, "alice/2", "x@latest");
	expect_from_here(w);
	takes(w, "alice/3", "x@latest,timeout=1m", "1m");
	opens(w, "alice/4", "x@latest");
	closes(w, "alice", "x");
	expect(w,
		"[     0] alice/3 > take x@latest,timeout=1m 1m\n"
		"[     0] x: denied to alice, superseded\n"
		"[     0] alice/2 < ERR_SUPERSEDED\n"
		"[     0] alice/4 > acquire x@latest\n"
		"[     0] x: denied to alice, superseded\n"
		"[     0] alice/3 < ERR_SUPERSEDED\n"
		"[     0] alice > close x\n"
		"[     0] x: released by alice after 0\n"
		"[     0] x: granted to alice, token 2\n");
	world_destroy(w);
}

static void other_requests_stay(void)
{
	struct world *w = world_create();

	opens(w, "root", "x");
	const uint64_t first = opens(w, "alice", "x@latest,owner=one");

	opens(w, "bob", "x@latest");
	opens(w, "alice/2", "x");
	opens(w, "alice/3", "x+y@latest");
	opens(w, "alice/4", "x+z@latest");
	CHECK_EQUAL(w->pending, 5);
	opens(w, "alice/5", "x@latest,owner=two");
	CHECK(got(w, first, ERR_SUPERSEDED) && w->pending == 5);
	world_destroy(w);
}

static void a_refused_newcomer_replaces_nobody(void)
{
	struct world *w = world_limited(LIMIT_NAMES, 2, 9);

	freezes(w, "root", "x", "1m");
	const uint64_t first = opens(w, "alice", "x@latest,frozen=wait");

	CHECK(got(w, opens(w, "alice/2", "x@latest"), ERR_FROZEN));
	opens(w, "alice/2", "y");
	CHECK(got(w, opens(w, "alice/2", "x@latest,frozen=wait"), ERR_LIMIT));
	CHECK(pending(w, first));
	closes(w, "alice/2", "y");
	opens(w, "alice/2", "x@latest,frozen=wait");
	CHECK(got(w, first, ERR_SUPERSEDED));
	world_destroy(w);
}

static void an_interrupted_waiter_learns_it_later(void)
{
	struct world *w = world_create();

	opens(w, "root", "x");
	opens(w, "alice", "x@latest");
	interrupted(w, "alice", "x");
	opens(w, "alice/2", "x@latest");
	interrupted(w, "alice/2", "x");
	const uint64_t newest = opens(w, "alice/3", "x@latest");

	CHECK(got(w, opens(w, "alice", "x@latest"), ERR_SUPERSEDED));
	expect_from_here(w);
	advance(w, 1000);
	expect(w, "[  1000] x: denied to alice, superseded\n");
	CHECK(pending(w, newest));
	world_destroy(w);
}

/* Otherwise the older job would run under the lease of the newer one. */
static void a_replaced_waiter_does_not_reenter(void)
{
	const char *const spec = "x@latest,reenter,timeout=1m";
	struct world *w = world_create();

	opens(w, "root", "x");
	takes(w, "alice", spec, "1m");
	interrupted(w, "alice", "x");
	takes(w, "alice/2", spec, "1m");
	closes(w, "root", "x");
	CHECK(got(w, takes(w, "alice", spec, "1m"), ERR_SUPERSEDED));
	world_destroy(w);
}

/* The next server finds out from the order of the waiters, whether the newer one is interrupted too or not. */
static void a_restart_keeps_the_older_replaced(void)
{
	for (int both = 0; both < 2; both++) {
		struct world *w = world_create();

		opens(w, "root", "x");
		opens(w, "alice", "x@latest");
		interrupted(w, "alice", "x");
		opens(w, "alice/2", "x@latest");
		if (both)
			interrupted(w, "alice/2", "x");
		world_survive(w);
		CHECK(got(w, opens(w, "alice", "x@latest"), ERR_SUPERSEDED));
		world_destroy(w);
	}
}

static void the_newest_is_found(void)
{
	struct world *w = world_create();

	CHECK_EQUAL(engine_newest(w->engine, "x", 1001).token, 0);
	opens(w, "alice", "x@latest");
	opens(w, "alice/2", "x");
	opens(w, "bob", "x@latest");
	const struct newest held = engine_newest(w->engine, "x", 1001);

	CHECK(held.token == 1 && held.holder.pid == 1001 && held.waiter.pid == 0);
	opens(w, "alice/3", "x@latest");
	const struct newest awaited = engine_newest(w->engine, "x", 1001);

	CHECK(awaited.token == 1 && awaited.waiter.pid == 1001);
	CHECK_EQUAL(engine_newest(w->engine, "x+y", 1001).waiter.pid, 0);
	world_destroy(w);
}

static bool has(const struct text *text, const char *part)
{
	return memmem(text->data, text->len, part, strlen(part)) != NULL;
}

static void a_grant_says_latest_from_version_4(void)
{
	for (uint32_t rules = 3; rules <= 4; rules++) {
		struct world *w = world_create();
		struct text saved = {0};

		w->settings.rules = rules;
		world_configure(w);
		opens(w, "alice", "y");
		CHECK(!log_has(w, "\"latest\""));
		opens(w, "alice", "x@latest");
		CHECK_EQUAL(log_has(w, "\"latest\":1"), rules == 4);
		opens(w, "alice/2", "x@latest,frozen=wait");
		engine_save(w->engine, &saved);
		CHECK(has(&saved, rules == 4 ? "\"format\":6," : "\"format\":5,"));
		CHECK(has(&saved, "\"frozen_wait\":1,\"latest\":1}"));
		text_finish(&saved);
		world_destroy(w);
	}
}

int main(void)
{
	static const struct check_case cases[] = {
		{"only the newest waits", only_the_newest_waits},
		{"the newest is found", the_newest_is_found},
		{"other requests stay", other_requests_stay},
		{"a refused newcomer replaces nobody", a_refused_newcomer_replaces_nobody},
		{"an interrupted waiter learns it later", an_interrupted_waiter_learns_it_later},
		{"a replaced waiter does not reenter", a_replaced_waiter_does_not_reenter},
		{"a restart keeps the older replaced", a_restart_keeps_the_older_replaced},
		{"a grant says latest from version 4", a_grant_says_latest_from_version_4},
	};

	return CHECK_RUN(cases);
}

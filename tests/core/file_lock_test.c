/* Tests random flock(2) and fcntl(2) operations, also in batches and while writes to the audit log fail. Holders must
 * exclude each other. The log must record every hold, and every open file that is fenced because its lock was broken.
 *
 *	file_lock_test FIRST LAST: uses these seeds, instead of the usual few. */
#include <stdlib.h>
#include <string.h>

#include "core/state/state.h"
#include "harness/any_lock.h"
#include "harness/lock_deed.h"

#define STEPS 600
#define LIVES 30

/* Returns how a hold has a byte: 0 not at all, 1 shared, 2 exclusively. */
static int byte_of(const struct engine *engine, uint64_t id, uint64_t byte)
{
	const struct claim *hold = claim_find(engine, id);
	const struct range_set *set = hold ? &claim_extent(hold)->ranges : &(struct range_set){0};

	for (const struct range *at = ranges_of(set); at < ranges_of(set) + set->count; at++)
		if (at->start <= byte && byte <= range_last(*at))
			return at->mode == MODE_SHARED ? 1 : 2;
	return 0;
}

/* Returns true if two holds may exist at the same time. */
static bool may_coexist(const struct engine *engine, const struct record *a, const struct record *b)
{
	bool shared = true;
	const bool one_handle = a->locker.handle == b->locker.handle;

	if (a->locker.file != b->locker.file)
		return true;
	for (uint64_t i = 0; i < ANY_BYTES; i++)
		shared &= byte_of(engine, a->id, i) * byte_of(engine, b->id, i) <= 1;
	if (a->hold != b->hold)
		return shared || one_handle;
	return shared && (a->hold == HOLD_FLOCK ? !one_handle : a->locker.owner != b->locker.owner);
}

static void check_exclusion(const struct world *w)
{
	static struct record holds[STEPS];
	size_t count = 0;

	for (size_t i = 0; i < w->n_requests; i++)
		if (w->requests[i].token &&
			engine_hold(w->engine, w->requests[i].id, &holds[count])) {
			CHECK_EQUAL(w->requests[i].err, OK);
			holds[count++].id = w->requests[i].id;
		}
	for (size_t i = 0; i < count; i++)
		for (size_t j = 0; j < i; j++)
			CHECK(may_coexist(w->engine, &holds[i], &holds[j]));
}

/* Checks that a replayed engine knows the same about a grant. */
static void check_grant(
	const struct world *w, const struct request *grant, const struct engine *again)
{
	const uint64_t id = engine_replayed(grant->token);
	struct record a = {0}, b = {0};

	CHECK_EQUAL(engine_token(again, id), engine_token(w->engine, grant->id));
	CHECK_EQUAL(engine_hold(again, id, &a), engine_hold(w->engine, grant->id, &b));
	CHECK_STRING(a.names, b.names);
	CHECK(a.mode == b.mode && a.hold == b.hold);
	for (uint64_t i = 0; i < ANY_BYTES; i++)
		CHECK_EQUAL(byte_of(again, id, i), byte_of(w->engine, grant->id, i));
	CHECK(memcmp(&a.locker, &b.locker, sizeof(a.locker)) == 0);
	CHECK_EQUAL(
		file_fenced(again, 0, &grant->locker), file_fenced(w->engine, 0, &grant->locker));
}

static void check_log(const struct world *w, size_t from)
{
	struct engine *again = journal_replay(&w->journal, from);

	for (size_t i = 0; i < w->n_requests; i++)
		if (w->requests[i].token && w->requests[i].err == OK)
			check_grant(w, &w->requests[i], again);
	CHECK_EQUAL(engine_totals(again).holders, engine_totals(w->engine).holders);
	engine_destroy(again);
}

static void batch(struct world *w, uint64_t *seed, int steps)
{
	if (check_random(seed) % 8 == 0)
		log_fails(w);
	if (steps > 1)
		world_begin(w);
	for (int i = 0; i < steps; i++)
		locks_any(w, check_random(seed));
	world_commit(w);
	log_works(w);
}

/* Returns the world after a random life. The caller destroys it. */
static struct world *live(uint64_t seed)
{
	struct world *w = world_suspicious();

	for (int i = 0, steps; i < STEPS; i += steps) {
		const uint64_t dice = check_random(&seed);

		steps = dice % 8 ? 1 : 8;
		batch(w, &seed, steps);
		advance(w, dice % 101);
		check_exclusion(w);
		if (dice % 13 == 0) {
			check_log(w, w->journal.checkpoint);
			world_checkpoint(w);
		}
		if (dice % 97 == 0)
			world_survive(w);
	}
	check_log(w, 0);
	return w;
}

static void lives(void)
{
	static const char *const words[] = {"converted to shared", "converted to exclusive",
		"unfenced", "ERR_LOG", "ERR_INTERRUPTED", "ERR_WOULD_WAIT", "ERR_DEADLOCK",
		"frozen by", "run/b+", "unlocked ", "ERR_FENCED"};
	const size_t count = sizeof(words) / sizeof(words[0]);
	unsigned seen = 0;

	for (uint64_t seed = 1; seed <= LIVES; seed++) {
		struct world *w = live(seed);

		for (size_t i = 0; i < count; i++)
			if (memmem(w->story.data, w->story.len, words[i], strlen(words[i])))
				seen |= 1U << i;
		world_destroy(w);
	}
	CHECK_EQUAL(seen, (1U << count) - 1); /* or the test shows less than it says */
}

int main(int argc, char **argv)
{
	static const struct check_case cases[] = {
		{"holders exclude each other, and the log has every hold and fence", lives},
	};

	if (argc != 3)
		return CHECK_RUN(cases);
	for (uint64_t s = strtoull(argv[1], NULL, 10); s <= strtoull(argv[2], NULL, 10); s++)
		world_destroy(live(s));
	return 0;
}

/* The engine against the naive model: every grant, denial and answer of random lives.
 *
 *	model_test FIRST LAST: runs the lives with named slots of these seeds, the odd ones with fair names, instead of the usual few. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "core/state/health.h"
#include "core/view/obstacle.h"
#include "harness/deed.h"
#include "harness/model.h"

#define STEPS 10000
#define LIVES 10

static size_t answered(const struct world *world)
{
	return world->n_requests - world->pending;
}

/* Checks that these grants got new tokens, in the order in which a name was granted. */
static void check_tokens(const struct world *w, struct model *model, uint64_t *highest)
{
	uint64_t most = *highest;

	for (int i = 0; i < model->n_answers; i++) {
		const struct outcome *one = &model->answers[i];
		const uint64_t token = w->requests[one->id - 1].token;
		struct asker *asker = model_find(model, one->id);

		CHECK((one->granted != 0) == (token != 0) || one->err != OK);
		if (!one->granted)
			continue;
		CHECK(token > *highest);
		for (int j = 0; j < i; j++)
			if (model->answers[j].granted & one->granted)
				CHECK(w->requests[model->answers[j].id - 1].token < token);
		if (asker)
			asker->token = token;
		for (int n = 0; n < MODEL_NAMES; n++)
			if (model->cooling[n].id == one->id)
				model->cooling[n].token = token;
		most = token > most ? token : most;
	}
	*highest = most;
}

/* Checks that the model foresaw these answers, and only these. */
static void check_answers(const struct world *w, const struct model *model, size_t before)
{
	for (int i = 0; i < model->n_answers; i++) {
		const struct outcome *outcome = &model->answers[i];
		const struct request *request = &w->requests[outcome->id - 1];

		if (!request->answered || request->err != outcome->err)
			check_fail(__FILE__, __LINE__,
				"request %" PRIu64 " of %s: the model says error %d", outcome->id,
				request->who, outcome->err);
	}
	CHECK_EQUAL(answered(w) - before, model->n_answers);
}

static void check_hold(const struct world *w, const struct asker *a)
{
	struct record hold;
	uint32_t n = 0;

	CHECK(engine_hold(w->engine, a->id, &hold) ||
		engine_hold(w->engine, engine_replayed(a->token), &hold));
	for (int i = 0; i < MODEL_NAMES; i++)
		for (uint32_t slot = 0; slot < a->asked.slots; slot++)
			if (a->slots[i] >> slot & 1)
				CHECK_EQUAL(hold.slot.numbers[n++], slot);
	CHECK_EQUAL(hold.slot.count, n);
	CHECK_EQUAL(model_names(hold.names), a->names);
	CHECK_EQUAL(model_names(hold.pools), a->pools);
	CHECK_STRING(hold.detail, a->reason ? a->reason : "");
}

/* Checks that everybody is where the model has him. */
static void check_stages(const struct world *w, const struct model *model)
{
	uint64_t holders = 0, waiters = 0;
	unsigned leased = 0;
	struct obstacle found;

	for (int i = 0; i < model->count; i++) {
		const struct asker *a = &model->askers[i];

		if (a->stage == STAGE_HOLDS)
			check_hold(w, a);
		if (is_leased(a))
			leased |= a->names;
		else
			CHECK_EQUAL(engine_holds(w->engine, a->id), a->stage == STAGE_HOLDS);
		CHECK_EQUAL(engine_waits(w->engine, a->id), a->stage == STAGE_WAITS);
		*(a->stage == STAGE_HOLDS ? &holders : &waiters) += 1;
	}
	for (unsigned i = 0; i < MODEL_NAMES; i++) {
		const char *name = model_name[i];

		CHECK_EQUAL(engine_lease(w->engine, name) != 0, leased >> i & 1);
		CHECK_EQUAL(obstacle_cooldown(w->engine, name, &found),
			model->cooling[i].ends != NEVER);
		if (model->cooling[i].ends != NEVER)
			CHECK_EQUAL(found.outcome, model->cooling[i].outcome);
	}
	CHECK_EQUAL(engine_counters(w->engine)->failed, model->failed);
	CHECK_EQUAL(engine_totals(w->engine).holders, holders);
	CHECK_EQUAL(engine_totals(w->engine).waiters, waiters);
}

static void check_jobs(const struct world *w, const struct model *model)
{
	int count = 0;

	for (const struct job *job = NULL; (job = job_after(w->engine, NULL, job));)
		count++;
	CHECK_EQUAL(count, model->n_memories);
	for (const struct memory *m = model->memories; m < model->memories + count; m++) {
		const char *name = model_name[m->name];
		char owner[OWNER_MAX + 1];
		const struct job *job = job_find(w->engine, name, actor_of(m->who, owner).uid);

		CHECK(job);
		CHECK_STRING(job->past.runs, m->runs);
		CHECK_EQUAL(job->past.failures, m->failures);
		CHECK_EQUAL(job->past.success_ms, m->success_ms);
		CHECK_EQUAL(job->overdue_ms, m->overdue_ms);
		CHECK_EQUAL(job->wants_watch, m->wants);
		CHECK_EQUAL(job->changed_ms, m->changed_ms);
		CHECK_EQUAL(job->past.failed_ms, m->failed_ms);
		if (m->overdue_ms && m->failed_ms && !m->acked)
			CHECK(job_health(w->engine, job, w->now.wall_ms, 0).trouble);
	}
}

/* The daemon comes again, or the machine, whose clocks then begin at nothing. */
static void restart(struct world *w, struct model *model, uint64_t dice)
{
	const bool same_boot = dice % 2;
	const int64_t away_ms = (int64_t)(dice / 2 % 500);

	if (!same_boot) {
		w->start.mono_ns = w->now.mono_ns = 50000000000;
		w->start.boot_ns = w->now.boot_ns = 50000000000;
		w->now.wall_ms += away_ms;
	}
	world_restart(w, same_boot, dice % 3);
	model_restart(model, same_boot, away_ms);
}

/* Returns how many records of jobs were evicted. */
static int live(uint64_t seed, bool named, bool fair)
{
	struct model *model = malloc(sizeof(*model));
	struct world *w = world_limited(LIMIT_JOBS, MODEL_JOBS_OF_USER, MODEL_JOBS_OF_ALL);
	struct life life = {.seed = seed, .named = named, .fair = fair};
	uint64_t highest = 0;

	CHECK(model);
	model_init(model);
	model->order = named ? w : NULL;
	model->epoch_ms = w->now.wall_ms;
	for (int i = 0; i < STEPS; i++) {
		struct act act = life_choose(&life, w);
		size_t before = answered(w);

		life_do(w, &act);
		model_do(model, &act, w->n_requests);
		check_answers(w, model, before);
		check_tokens(w, model, &highest);
		check_stages(w, model);
		check_jobs(w, model);
		if (i % 400 == 399) {
			restart(w, model, check_random(&life.seed));
			check_stages(w, model);
		}
	}
	CHECK(log_has(w, "\"passed\"") && log_has(w, "\"no_run_of\""));
	CHECK(!named || fair || log_has(w, "\"pools\":\"db+rig\""));
	CHECK(!fair || (log_has(w, "\"event\":\"first\"") && log_has(w, "\"event\":\"cancel\"")));
	CHECK(log_has(w, "\"outcome\"") && log_has(w, "\"ack\"") && log_has(w, "\"guard\""));
	const int evictions = model->evictions;

	world_destroy(w);
	free(model);
	return evictions;
}

static void lives(void)
{
	int evictions = 0;

	for (uint64_t seed = 100; seed < 100 + LIVES; seed++)
		evictions += live(seed, false, false);
	CHECK(evictions > 20 * LIVES);
}

static void named_lives(void)
{
	for (uint64_t seed = 200; seed < 200 + LIVES; seed++)
		live(seed, true, false);
}

static void fair_lives(void)
{
	for (uint64_t seed = 300; seed < 300 + LIVES; seed++)
		live(seed, true, true);
}

int main(int argc, char **argv)
{
	static const struct check_case cases[] = {
		{"the engine answers as the model says", lives},
		{"the same with named slots", named_lives},
		{"the same with fair names, and waiters that are steered", fair_lives},
	};

	if (argc != 3)
		return CHECK_RUN(cases);
	for (uint64_t s = strtoull(argv[1], NULL, 10); s <= strtoull(argv[2], NULL, 10); s++)
		live(s, true, s % 2);
	return 0;
}

/* Gives the naive model its fair names, and the commands that cancel a waiter or put it first. See model.h. A waiter changes its
 * place by moving in the one array, so no group may wait for a fair name. fair_test.c tests those. */
#include <string.h>

#include "model.h"

#define USERS_MAX 16
#define TURN_MAX 64

static bool waits_at(const struct asker *asker, unsigned name)
{
	return asker->stage != STAGE_HOLDS && (asker->names & name);
}

/* Moves the asker at the index `from` forward to the index `to`. */
static void asker_move(struct model *model, int from, int to)
{
	const struct asker moved = model->askers[from];

	memmove(&model->askers[to + 1], &model->askers[to], (size_t)(from - to) * sizeof(moved));
	model->askers[to] = moved;
}

static int slots_held(const struct model *model, const char *who, unsigned name)
{
	int held = 0;

	for (const struct asker *a = model->askers; a < model->askers + model->count; a++)
		if (a->stage == STAGE_HOLDS && (a->names & name) && same_user(a->who, who))
			held += a->pools ? __builtin_popcount(a->names) - 1 : (int)a->asked.take;
	return held;
}

/* Returns the index of a user's first waiter from the index `from` on, or -1. */
static int own_find(const struct model *model, const char *who, unsigned name, int from)
{
	for (int i = from; i < model->count; i++)
		if (waits_at(&model->askers[i], name) && same_user(model->askers[i].who, who))
			return i;
	return -1;
}

/* Returns the index of the first waiter of the user who holds the least, leaving out those in `served`, or -1. */
static int neediest_find(
	const struct model *model, unsigned name, int from, char served[][16], int n_served)
{
	int best = -1;

	for (int i = from; i < model->count; i++) {
		const struct asker *a = &model->askers[i];
		bool skipped = !waits_at(a, name);

		for (int k = 0; k < n_served; k++)
			skipped |= same_user(served[k], a->who);
		if (!skipped &&
			(best < 0 ||
				slots_held(model, a->who, name) <
					slots_held(model, model->askers[best].who, name)))
			best = i;
	}
	return best;
}

static bool lets_pass(const struct model *model, const struct asker *asker, unsigned name)
{
	return asker->stage == STAGE_PAUSED || model_cools(model, asker) ||
		model_frozen(model, asker->names, asker) || !(model_queues(asker) & name);
}

static void name_arrange(struct model *model, unsigned name)
{
	char served[USERS_MAX][16];
	int place = 0, at;

	for (int i = 0; i < model->count; i++)
		if (waits_at(&model->askers[i], name) && model->askers[i].first)
			place = i + 1;
	for (int n = 0; (at = neediest_find(model, name, place, served, n)) >= 0; n++) {
		strcpy(served[n], model->askers[at].who);
		for (int i = 0; i < TURN_MAX && at >= 0; i++) {
			asker_move(model, at, place++);
			at = lets_pass(model, &model->askers[place - 1], name)
				? own_find(model, served[n], name, place)
				: -1;
		}
	}
}

void model_arrange(struct model *model)
{
	for (unsigned left = model->fair; left; left &= left - 1)
		name_arrange(model, left & -left);
}

void model_steer(struct model *model, const struct act *act, uint64_t id)
{
	struct asker *waiter = model->askers;

	while (waiter < model->askers + model->count &&
		(waiter->stage != STAGE_WAITS || !(waiter->names & model_names(act->spec)) ||
			!same_user(waiter->who, act->parent) || strstr(waiter->who, "/0")))
		waiter++;
	if (waiter == model->askers + model->count) {
		model_answer(model, id, ERR_ABSENT, 0);
	} else if (!same_user(act->who, "root") &&
		(act->kind == ACT_FIRST || !same_user(act->who, waiter->who))) {
		model_answer(model, id, ERR_PERMISSION, 0);
	} else if (act->kind == ACT_FIRST) {
		model_answer(model, id, OK, 0);
		waiter->first = true;
		asker_move(model, (int)(waiter - model->askers), 0);
	} else {
		model_answer(model, id, OK, 0);
		model_answer(model, waiter->id, ERR_CANCELLED, 0);
		model_remove(model, waiter);
	}
}

/* Gives the naive model its pools with named slots. See model.h. */
#include <string.h>
#include <sys/param.h>

#include "model.h"

static int count_of(unsigned names)
{
	return __builtin_popcount(names);
}

static unsigned first_of(unsigned names)
{
	return names & -names;
}

/* Returns the names POOL.SLOT of the pool with this bit, whether they are declared or not. */
static unsigned slots_of(unsigned pool)
{
	char pattern[16];

	strcat(strcpy(pattern, model_name[__builtin_ctz(pool)]), ".*");
	return model_names(pattern);
}

void model_declare(struct model *model, const struct act *act, uint64_t id)
{
	const unsigned name = model_names(act->spec);
	const bool was = model->declared & name,
		   recasts = strchr(act->spec, '@') && was == !act->mode;
	enum err err = was || act->mode ? OK : ERR_ABSENT;

	for (int i = 0; recasts && i < model->count; i++)
		if (model->askers[i].names & (name | slots_of(name)))
			err = ERR_HELD;
	model_answer(model, id, err, 0);
	if (err != OK)
		return;
	model->declared = (model->declared & ~name) | (act->mode ? name : 0);
	model->fair |= strstr(act->spec, "fair") ? name : 0;
	model->restricted = (model->restricted & ~name) | (act->mode == 0644 ? name : 0);
}

void model_complete(const struct model *model, struct asker *asker)
{
	for (unsigned left = model->declared & model_names("db+rig"); left; left &= left - 1)
		if (asker->names & (first_of(left) | slots_of(first_of(left))))
			asker->pools |= first_of(left);
	asker->names |= asker->pools;
	if (!asker->pools)
		return;
	asker->wants = (int)asker->asked.take;
	asker->asked.take = 1;
}

/* Returns how many slots of a pool an asker wants beyond those that it names. */
static int need_of(const struct asker *asker, unsigned pool)
{
	if (!(asker->pools & pool))
		return 0;
	return MAX(0, asker->wants - count_of(asker->names & slots_of(pool)));
}

/* A freeze that covers the pool too is one of the pool, and takes no slot out. */
static unsigned in_service(const struct model *model, unsigned pool)
{
	unsigned slots = slots_of(pool) & model->declared & ~model->restricted;

	for (const struct frozen *f = model->frozen; f < model->frozen + MODEL_FREEZES; f++)
		if (f->thaws != NEVER && !(f->names & pool))
			slots &= ~f->names;
	return slots;
}

bool model_short(const struct model *model, const struct asker *asker)
{
	for (unsigned left = asker->pools; left; left &= left - 1) {
		const unsigned pool = first_of(left);

		if ((asker->names & slots_of(pool) & ~model->declared) ||
			count_of(in_service(model, pool) & ~asker->names) < need_of(asker, pool))
			return true;
	}
	return false;
}

unsigned model_queues(const struct asker *asker)
{
	unsigned names = asker->names;

	for (unsigned left = asker->pools; left; left &= left - 1)
		if (!need_of(asker, first_of(left)))
			names &= ~first_of(left);
	return names;
}

/* Does what model_choose() does, at one pool. */
static bool pool_choose(
	const struct model *model, const struct asker *asker, unsigned pool, unsigned *names)
{
	const unsigned service = in_service(model, pool);
	const int need = need_of(asker, pool), all = need + count_of(asker->names & service);
	unsigned free = service & ~dying_names(model), wanted = 0;
	int held_back = 0;

	for (const struct asker *a = model->askers; a < model->askers + model->count; a++) {
		if (need && (a->names & pool) && same_label(a, asker))
			return false;
		if (a->stage == STAGE_HOLDS)
			free &= ~a->names;
		if (a->stage != STAGE_WAITS || model_overtakes(model, asker, a))
			continue;
		wanted |= a->names;
		if (a < asker)
			free &= ~a->names;
		if (a < asker && !model_frozen(model, a->names, a))
			held_back += need_of(a, pool);
	}
	if (all && count_of(free) < held_back + all)
		return false;
	for (int i = 0; i < need; i++) {
		free &= ~(asker->names | *names);
		*names |= first_of(free & ~wanted ? free & ~wanted : free);
	}
	return true;
}

bool model_choose(const struct model *model, const struct asker *asker, unsigned *names)
{
	for (unsigned left = asker->pools; left; left &= left - 1)
		if (!pool_choose(model, asker, first_of(left), names))
			return false;
	return true;
}

bool model_could_get(const struct asker *asker, const struct asker *held)
{
	unsigned more = held->names & ~asker->names;

	for (unsigned left = asker->pools; left; left &= left - 1) {
		if (count_of(more & slots_of(first_of(left))) != need_of(asker, first_of(left)))
			return false;
		more &= ~slots_of(first_of(left));
	}
	return !more && !(asker->names & ~held->names);
}

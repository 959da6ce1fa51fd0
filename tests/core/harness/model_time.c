/* See model.h: what time brings. */
#include "model.h"

/* What fires: somebody's deadline, a thaw, or the end of a cooldown, a lull or a dying hold. */
struct due {
	struct asker *asker;
	struct frozen *frozen;
	uint64_t late, armed;
	int rank; /* of equals a thaw comes first, then a cooldown, then a lease, then a lull */
	struct cooling *cooling;
	struct dying *dying;
	struct respite *lull;
};

static bool is_any(struct due due)
{
	return due.asker || due.frozen || due.cooling || due.dying || due.lull;
}

static struct due sooner(struct due a, struct due b)
{
	if (!is_any(a))
		return b;
	if (a.late != b.late)
		return a.late > b.late ? a : b;
	if (a.rank != b.rank)
		return a.rank < b.rank ? a : b;
	return a.armed < b.armed ? a : b;
}

static struct due due_find(struct model *model)
{
	const uint64_t boot = model->now + model->slept;
	struct due due = {0};

	for (int i = 0; i < MODEL_FREEZES; i++) {
		struct frozen *f = &model->frozen[i];

		if (f->thaws <= boot)
			due = sooner(due,
				(struct due){.asker = NULL,
					.frozen = f,
					.late = boot - f->thaws,
					.armed = f->armed,
					.rank = 0});
	}
	for (int i = 0; i < MODEL_NAMES; i++) {
		struct cooling *c = &model->cooling[i];

		if (c->ends <= boot)
			due = sooner(due,
				(struct due){
					NULL, NULL, boot - c->ends, c->armed, 1, c, NULL, NULL});
	}
	for (struct dying *d = model->dying; d < model->dying + model->n_dying; d++)
		if (d->until <= model->now)
			due = sooner(due,
				(struct due){NULL, NULL, model->now - d->until, d->armed, 4, NULL,
					d, NULL});
	for (struct respite *l = model->lulls; l < model->lulls + MODEL_NAMES; l++)
		if (l->until <= model->now)
			due = sooner(due,
				(struct due){.late = model->now - l->until,
					.armed = l->armed,
					.rank = 3,
					.lull = l});
	for (int i = 0; i < model->count; i++) {
		struct asker *a = &model->askers[i];
		const uint64_t now = is_leased(a) || ripens(a) ? boot : model->now;

		if (a->until <= now)
			due = sooner(due,
				(struct due){.asker = a,
					.frozen = NULL,
					.late = now - a->until,
					.armed = a->armed,
					.rank = is_leased(a) || ripens(a) ? 2 : 4});
	}
	return due;
}

static bool waits_on(struct model *model, struct asker *asker)
{
	model_wait(model, asker);
	return asker->ripe || asker->gives_up > model->now;
}

/* A waiter that is spared is looked at again after 10 ms. */
static void wait_expire(struct model *model, struct asker *asker)
{
	if ((asker->spared = model_spares(model, asker)))
		model_arm(model, asker, model_after(model, ripens(asker), 10));
	else
		model_give_up(model, asker);
}

static void lulls_end(struct model *model, uint64_t until)
{
	for (int i = 0; i < MODEL_NAMES; i++)
		if (model->lulls[i].until == until)
			model->lulls[i].until = NEVER;
}

void model_fire(struct model *model)
{
	for (struct due due; is_any(due = due_find(model));) {
		if (due.frozen) {
			due.frozen->thaws = NEVER;
		} else if (due.cooling) {
			model_cool(model, due.cooling->id);
		} else if (due.lull) {
			lulls_end(model, due.lull->until);
		} else if (due.dying) {
			model_bury(model, due.dying->id);
		} else if (due.asker->stage == STAGE_HOLDS) {
			model_lose(model, due.asker);
		} else if (due.asker->stage == STAGE_PAUSED) {
			model_remove(model, due.asker);
		} else if (!ripens(due.asker) || !waits_on(model, due.asker)) {
			wait_expire(model, due.asker);
		}
		model_settle(model);
	}
}

/* The next deadline as it is on the clock that stands still in sleep, but not after `end`. */
static uint64_t next_of(const struct model *model, uint64_t end)
{
	for (int i = 0; i < MODEL_FREEZES; i++)
		if (model->frozen[i].thaws != NEVER && model->frozen[i].thaws - model->slept < end)
			end = model->frozen[i].thaws - model->slept;
	for (int i = 0; i < MODEL_NAMES; i++)
		if (model->cooling[i].ends != NEVER && model->cooling[i].ends - model->slept < end)
			end = model->cooling[i].ends - model->slept;
	for (int i = 0; i < model->n_dying; i++)
		if (model->dying[i].until < end)
			end = model->dying[i].until;
	for (int i = 0; i < MODEL_NAMES; i++)
		if (model->lulls[i].until < end)
			end = model->lulls[i].until;
	for (int i = 0; i < model->count; i++) {
		const struct asker *a = &model->askers[i];
		uint64_t until = a->until;

		if ((is_leased(a) || ripens(a)) && until != NEVER)
			until -= model->slept;
		if (until < end)
			end = until;
	}
	return end;
}

void model_advance(struct model *model, uint64_t ms)
{
	for (uint64_t end = model->now + ms; model->now < end; model_fire(model)) {
		model_fire(model);
		model->now = next_of(model, end);
	}
}

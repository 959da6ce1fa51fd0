/* See model.h: who gets what. */
#include "model.h"
#include "deed.h"

#include <string.h>
#include <sys/param.h>

void model_init(struct model *model)
{
	memset(model, 0, sizeof(*model));
	for (int i = 0; i < MODEL_FREEZES; i++)
		model->frozen[i].thaws = NEVER;
	for (int i = 0; i < MODEL_NAMES; i++)
		model->cooling[i].ends = model->lulls[i].until = NEVER;
}

bool same_user(const char *a, const char *b)
{
	size_t len = strcspn(a, "/");

	return strncmp(a, b, len) == 0 && (b[len] == '/' || b[len] == '\0');
}

const char *const model_name[MODEL_NAMES] = {"db", "db.a", "db.b", "lock0", "lock1", "lock2",
	"lock3", "lock4", "rig", "rig.a", "rig.b", "rig.c"};

unsigned model_names(const char *spec)
{
	unsigned names = 0;

	for (const char *at = spec; at; at = strchr(at, '+') ? strchr(at, '+') + 1 : NULL) {
		const size_t len = strcspn(at, "+@*");

		for (int i = 0; i < MODEL_NAMES; i++)
			if (strncmp(model_name[i], at, len) == 0 &&
				(at[len] == '*' || !model_name[i][len]))
				names |= 1U << i;
	}
	return names;
}

struct asker *model_find(struct model *model, uint64_t id)
{
	for (int i = 0; i < model->count; i++)
		if (model->askers[i].id == id)
			return &model->askers[i];
	return NULL;
}

void model_answer(struct model *model, uint64_t id, enum err err, unsigned granted)
{
	CHECK(model->n_answers < MODEL_ANSWERS);
	model->answers[model->n_answers++] = (struct outcome){id, err, granted};
}

void model_arm(struct model *model, struct asker *asker, uint64_t until)
{
	asker->until = until;
	asker->armed = ++model->arms;
}

void model_remove(struct model *model, struct asker *asker)
{
	struct asker *end = &model->askers[--model->count];

	memmove(asker, asker + 1, (size_t)(end - asker) * sizeof(*asker));
}

void model_lose(struct model *model, struct asker *asker)
{
	model_ran(model, asker, asker->lease ? 'u' : 'f');
	model_remove(model, asker);
}

uint64_t model_after(const struct model *model, bool boot, uint64_t ms)
{
	return ms == TIME_NONE ? NEVER : model->now + (boot ? model->slept : 0) + ms;
}

static bool may_pass(const struct asker *asker, const struct frozen *frozen)
{
	return asker && *frozen->label && strcmp(frozen->label, asker->asked.ignore) == 0 &&
		(same_user(asker->who, "root") || same_user(asker->who, frozen->by));
}

bool model_frozen(const struct model *model, unsigned names, const struct asker *asker)
{
	for (const struct frozen *f = model->frozen; f < model->frozen + MODEL_FREEZES; f++)
		if (f->thaws != NEVER && (f->names & names) && !may_pass(asker, f))
			return true;
	return asker && model_short(model, asker);
}

bool model_overtakes(
	const struct model *model, const struct asker *asker, const struct asker *earlier)
{
	return model_frozen(model, asker->names, NULL) &&
		model_frozen(model, earlier->names, earlier);
}

void model_cool(struct model *model, uint64_t id)
{
	for (int i = 0; i < MODEL_NAMES; i++)
		if (model->cooling[i].id == id)
			model->cooling[i] = (struct cooling){.ends = NEVER};
}

static uint64_t cooling_age(const struct model *model, const struct cooling *cooling)
{
	return model_after(model, true, cooling->every_ms) - cooling->ends;
}

void model_wait(struct model *model, struct asker *asker)
{
	const struct cooling *cooling = &model->cooling[__builtin_ctz(asker->names)];
	const uint64_t due = cooling->after_ms + asker->asked.retry_ms;
	uint64_t left = NEVER;

	if (asker->asked.retry_ms && cooling->names == asker->names)
		left = due - MIN(due, cooling_age(model, cooling));
	asker->ripe = left == 0;
	if (asker->gives_up != NEVER)
		left = MIN(left, asker->gives_up - MIN(asker->gives_up, model->now));
	model_arm(model, asker, ripens(asker) ? model_after(model, true, left) : asker->gives_up);
}

static bool has_failed(const struct model *model, const struct cooling *cooling)
{
	for (int i = 0; i < model->count; i++)
		if (model->askers[i].id == cooling->run)
			return false;
	return cooling->outcome != OUTCOME_EXIT;
}

bool model_cools(const struct model *model, const struct asker *asker)
{
	for (int i = 0; i < MODEL_NAMES; i++)
		if (asker->asked.every_ms && (asker->names & 1U << i) &&
			model->cooling[i].ends != NEVER)
			return !asker->ripe || !has_failed(model, &model->cooling[i]);
	return false;
}

bool same_label(const struct asker *held, const struct asker *asker)
{
	return is_leased(held) && asker->lease && same_user(held->who, asker->who) &&
		strcmp(held->asked.owner, asker->asked.owner) == 0;
}

bool model_reenter(struct model *model, struct asker *asker)
{
	for (struct asker *a = model->askers; a < model->askers + model->count; a++) {
		if (!asker->asked.reenter || !same_label(a, asker) || !model_could_get(asker, a) ||
			a->asked.mode != asker->asked.mode || a->asked.take != asker->asked.take)
			continue;
		a->asked.ttl_ms = asker->asked.ttl_ms;
		a->job |= asker->job;
		model_arm(model, a, model_after(model, true, a->asked.ttl_ms));
		model_answer(model, asker->id, OK, 0);
		model_remove(model, asker);
		return true;
	}
	return false;
}

static bool slot_taken(const struct model *model, int name, uint32_t slot)
{
	for (const struct asker *a = model->askers; a < model->askers + model->count; a++)
		if (a->stage == STAGE_HOLDS && (a->names & 1U << name) &&
			(a->slots[name] >> slot & 1))
			return true;
	return false;
}

/* Gives one name to an asker that is being granted. */
static void name_give(struct model *model, struct asker *asker, int name)
{
	for (uint32_t slot = 0, left = asker->asked.take; asker->asked.slots > 1 && left > 0;
		slot++)
		if (!slot_taken(model, name, slot)) {
			asker->slots[name] |= 1U << slot;
			left--;
		}
	if (!asker->asked.every_ms)
		return;
	struct cooling *cooling = &model->cooling[name];

	if (cooling->ends == NEVER) {
		*cooling = (struct cooling){.ends = model_after(model, true, asker->asked.every_ms),
			.armed = model->arms,
			.id = asker->id,
			.every_ms = asker->asked.every_ms,
			.names = asker->names};
		strcpy(cooling->by, asker->who);
	}
	cooling->run = asker->id;
	cooling->after_ms = cooling_age(model, cooling);
	cooling->outcome = OUTCOME_NONE;
}

/* Whether this one name has room for the asker, and nobody waits for it who came before. */
static bool has_room(const struct model *model, const struct asker *asker, unsigned name)
{
	uint32_t held = 0;

	for (const struct asker *a = model->askers; a < model->askers + model->count; a++) {
		if (!(a->names & name))
			continue;
		if (a->stage == STAGE_WAITS && a < asker && !model_cools(model, a) &&
			!model_overtakes(model, asker, a))
			return false;
		if (a->stage != STAGE_HOLDS)
			continue;
		if (a->asked.mode != asker->asked.mode || same_label(a, asker))
			return false;
		held += a->asked.take;
	}
	return asker->asked.mode == MODE_SHARED || held + asker->asked.take <= asker->asked.slots;
}

static int64_t wall_of(const struct model *model)
{
	return model->epoch_ms + (int64_t)(model->now + model->slept);
}

void model_mourn(struct model *model, const struct asker *holder)
{
	if (!holder->lease && !is_guard(holder->who))
		return;
	if (!holder->lease)
		model->dying[model->n_dying++] =
			(struct dying){holder->id, model->now + 1000, ++model->arms, holder->names};
	for (int i = 0; i < MODEL_NAMES; i++) {
		if (!(holder->names & 1U << i))
			continue;
		if (holder->lease)
			model->lulls[i] = (struct respite){model->now + 1000, ++model->arms, 0};
		model->lulls[i].broken_ms = wall_of(model);
	}
}

void model_bury(struct model *model, uint64_t id)
{
	for (int i = 0; i < model->n_dying; i++)
		if (model->dying[i].id == id)
			model->dying[i] = model->dying[--model->n_dying];
}

unsigned dying_names(const struct model *model)
{
	unsigned names = 0;

	for (int i = 0; i < model->n_dying; i++)
		names |= model->dying[i].names;
	for (int i = 0; i < MODEL_NAMES; i++)
		names |= model->lulls[i].until != NEVER ? 1U << i : 0;
	return names;
}

/* Returns the names of a waiter, and those of the spared waiters before it at its pools. */
static unsigned names_with_spared(const struct model *model, const struct asker *asker)
{
	unsigned names = asker->names, pools = asker->pools;

	for (const struct asker *a = asker; a-- > model->askers;)
		if (a->stage == STAGE_WAITS && a->spared && (a->pools & pools)) {
			names |= a->names;
			pools |= a->pools;
		}
	return names;
}

/* Returns these names, those of the first waiter for each of them, and so on. */
static unsigned names_ahead(const struct model *model, unsigned names)
{
	unsigned seen = 0, more = names;

	for (const struct asker *a = model->askers; a < model->askers + model->count; a++) {
		if (a->stage != STAGE_WAITS || model_cools(model, a))
			continue;
		if (model_queues(a) & names & ~seen)
			more |= names_with_spared(model, a);
		seen |= model_queues(a);
	}
	return more == names ? names : names_ahead(model, more);
}

/* Returns true if the holders of one name leave room for the asker. */
static bool fits_beside(const struct model *model, const struct asker *asker, unsigned name)
{
	uint32_t taken = asker->asked.take;

	for (const struct asker *a = model->askers; a < model->askers + model->count; a++) {
		if (a->stage != STAGE_HOLDS || !(a->names & name))
			continue;
		taken += a->asked.take;
		if (a->asked.mode != asker->asked.mode ||
			(a->asked.mode == MODE_EXCLUSIVE && taken > asker->asked.slots))
			return false;
	}
	return true;
}

bool model_spares(const struct model *model, const struct asker *asker)
{
	for (int i = 0; i < MODEL_NAMES; i++)
		if ((asker->names & ~asker->pools & 1U << i) && !fits_beside(model, asker, 1U << i))
			return false;
	return (names_ahead(model, names_with_spared(model, asker)) & dying_names(model)) &&
		(asker->ripe || !model_cools(model, asker));
}

void model_give_up(struct model *model, struct asker *asker)
{
	model_answer(model, asker->id, model_impatient(model, asker), 0);
	model_remove(model, asker);
}

/* Refuses the oldest request that was spared in vain. Returns false if there is none. */
static bool spared_refuse(struct model *model)
{
	struct asker *oldest = NULL;

	for (struct asker *a = model->askers; a < model->askers + model->count; a++)
		if (a->spared && a->stage == STAGE_WAITS && !ripens(a) && !model_spares(model, a) &&
			(!oldest || a->id < oldest->id))
			oldest = a;
	if (oldest)
		model_give_up(model, oldest);
	return oldest;
}

static bool can_have_all(const struct model *model, const struct asker *asker)
{
	const unsigned names = asker->names & ~asker->pools;

	if (names & dying_names(model))
		return false;
	for (int i = 0; i < MODEL_NAMES; i++)
		if ((names & 1U << i) && !has_room(model, asker, 1U << i))
			return false;
	return true;
}

/* Returns true if a waiter can be granted now, and adds the slots that it would get to `chosen`. */
static bool fits(const struct model *model, const struct asker *asker, unsigned *chosen)
{
	return asker->stage == STAGE_WAITS && !model_frozen(model, asker->names, asker) &&
		!model_cools(model, asker) && can_have_all(model, asker) &&
		model_choose(model, asker, chosen);
}

/* Returns true if another waiter that fits got its token first in model::order. */
static bool yields(const struct model *model, const struct asker *asker)
{
	const struct request *requests = model->order->requests;
	const uint64_t own = requests[asker->id - 1].token;

	for (const struct asker *a = model->askers; a < model->askers + model->count; a++)
		if (requests[a->id - 1].token && (!own || requests[a->id - 1].token < own) &&
			fits(model, a, &(unsigned){0}))
			return true;
	return false;
}

/* Grants or refuses what one asks for, if the moment has come. */
static bool settle_one(struct model *model, struct asker *asker)
{
	bool frozen = model_frozen(model, asker->names, asker);
	unsigned chosen = 0;

	if (model_reenter(model, asker))
		return true;
	if (frozen && !asker->asked.frozen_wait) {
		model_answer(model, asker->id, ERR_FROZEN, 0);
		model_remove(model, asker);
		return true;
	}
	if (!fits(model, asker, &chosen) || (model->order && yields(model, asker)))
		return false;
	asker->names |= chosen;
	for (int i = 0; i < MODEL_NAMES; i++)
		if (asker->names & 1U << i)
			name_give(model, asker, i);
	asker->stage = STAGE_HOLDS;
	for (struct asker *a = model->askers; a < model->askers + model->count; a++)
		if (asker->asked.every_ms && a->asked.retry_ms && a->stage == STAGE_WAITS &&
			(a->names & asker->names))
			model_wait(model, a);
	model_arm(model, asker, model_after(model, asker->lease, asker->asked.ttl_ms));
	model_answer(model, asker->id, OK, asker->names & ~asker->pools);
	return true;
}

void model_settle(struct model *model)
{
	bool again = true;

	while (again) {
		again = false;
		model_arrange(model);
		for (int i = 0; i < model->count && !again; i++)
			if (model->askers[i].stage == STAGE_WAITS)
				again = settle_one(model, &model->askers[i]);
		again = again || spared_refuse(model);
	}
}

/* Ends the holds that are no leases, in the order of their grants. */
static void orphans_end(struct model *model, char run)
{
	for (;;) {
		struct asker *first = NULL;

		for (struct asker *a = model->askers; a < model->askers + model->count; a++)
			if (a->stage == STAGE_HOLDS && !a->lease &&
				(!first || a->token < first->token))
				first = a;
		if (!first)
			return;
		model_ran(model, first, run);
		model_remove(model, first);
	}
}

void model_restart(struct model *model, bool same_boot, int64_t away_ms)
{
	const uint64_t boot = model->now + model->slept;
	uint64_t *until[MODEL_ASKERS + MODEL_NAMES + MODEL_FREEZES];
	int n = 0;

	model->n_answers = 0;
	model->failed = 0;
	model->n_dying = 0;
	if (!same_boot)
		model->epoch_ms += away_ms;
	orphans_end(model, same_boot ? 'u' : 'f');
	for (int i = model->count; i-- > 0;)
		if (!is_leased(&model->askers[i]))
			model_remove(model, &model->askers[i]);
	for (; n < model->count; n++)
		until[n] = &model->askers[n].until;
	for (int i = 0; i < MODEL_FREEZES; i++)
		until[n++] = &model->frozen[i].thaws;
	for (int i = 0; i < MODEL_NAMES; i++)
		until[n++] = &model->cooling[i].ends;
	for (int i = 0; i < n && !same_boot; i++)
		if (*until[i] != NEVER)
			*until[i] = *until[i] > boot + (uint64_t)away_ms
				? *until[i] - boot - (uint64_t)away_ms
				: 0;
	if (!same_boot) {
		model->epoch_ms += (int64_t)boot;
		model->now = model->slept = 0;
	}
	for (struct respite *lull = model->lulls; lull < model->lulls + MODEL_NAMES; lull++) {
		const int64_t left_ms = same_boot ? lull->broken_ms + 1000 - wall_of(model) : 0;

		*lull = (struct respite){
			left_ms > 0 ? model->now + (uint64_t)left_ms : NEVER, ++model->arms, 0};
	}
	model_fire(model);
}

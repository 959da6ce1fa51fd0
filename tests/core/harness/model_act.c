/* See model.h: what people do. */
#include <string.h>

#include "core/base/duration.h"
#include "deed.h"
#include "model.h"

static uint64_t ms_of(const char *ttl)
{
	uint64_t ms = 0;

	CHECK(duration_parse(ttl, strlen(ttl), &ms) == OK);
	return ms;
}

/* The first of those who hold one of these names: NULL: nobody. */
static struct asker *holder_of(struct model *model, unsigned names)
{
	struct asker *first = NULL;

	for (struct asker *a = model->askers; a < model->askers + model->count; a++)
		if (a->stage == STAGE_HOLDS && (a->names & names) &&
			(!first || a->token < first->token))
			first = a;
	return first;
}

/* Whether one of these names is in use with other slots. */
static bool slots_differ(const struct model *model, unsigned names, uint32_t slots)
{
	for (int i = 0; i < model->count; i++)
		if ((model->askers[i].names & names) && model->askers[i].asked.slots != slots)
			return true;
	return false;
}

/* A new asker, at the end. */
static struct asker *asker_add(struct model *model, const struct act *act)
{
	const struct spec_defaults none = {TIME_NONE, TIME_NONE};
	struct asker *asker = &model->askers[model->count++];

	CHECK(model->count < MODEL_ASKERS);
	*asker = (struct asker){.lease = act->kind == ACT_TAKE, .names = model_names(act->spec)};
	strcpy(asker->who, act->who);
	strcpy(asker->spec, act->spec);
	if (asker->lease)
		CHECK(lease_parse(act->spec, strlen(act->spec), &asker->asked) == OK);
	else
		CHECK(spec_parse(act->spec, strlen(act->spec), &none, &asker->asked) == OK);
	if (asker->lease && asker->asked.ttl_ms == TIME_NONE)
		asker->asked.ttl_ms = ms_of(act->ttl);
	model_complete(model, asker);
	asker->reason = *asker->asked.reason ? "backup" : NULL; /* the only one in a spec */
	asker->job = asker->asked.overdue_ms || asker->asked.every_ms;
	if (!asker->asked.owner[0])
		strncpy(asker->asked.owner, act->who, strcspn(act->who, "/"));
	asker->gives_up = model_after(model, false, asker->asked.timeout_ms);
	return asker;
}

/* Whether two specs say the same, though perhaps the names in another order. */
static bool same_spec(const char *a, const char *b)
{
	return model_names(a) == model_names(b) &&
		strcmp(a + strcspn(a, "@"), b + strcspn(b, "@")) == 0;
}

/* The paused one who comes back: the same thread with the same spec, the longest paused. */
static struct asker *paused_find(struct model *model, const struct asker *asker)
{
	struct asker *found = NULL;

	for (struct asker *a = model->askers; a < model->askers + model->count; a++)
		if (a->stage == STAGE_PAUSED && strcmp(a->who, asker->who) == 0 &&
			a->lease == asker->lease && a->asked.ttl_ms == asker->asked.ttl_ms &&
			same_spec(a->spec, asker->spec) && (!found || a->armed < found->armed))
			found = a;
	return found;
}

/* Ends the earlier waits that this one replaces. Returns where the asker is afterwards. */
static struct asker *earlier_replace(struct model *model, struct asker *asker)
{
	for (struct asker *a = asker; a-- > model->askers;) {
		if (a->stage == STAGE_HOLDS || !a->asked.latest || a->names != asker->names ||
			!same_user(a->who, asker->who))
			continue;
		a->replaced = true;
		if (a->stage == STAGE_PAUSED)
			continue;
		model_answer(model, a->id, ERR_SUPERSEDED, 0);
		model_remove(model, a);
		asker--;
	}
	return asker;
}

enum err model_impatient(struct model *model, const struct asker *asker)
{
	if (asker->asked.timeout_ms)
		return ERR_TIMEOUT;
	return asker->lease && holder_of(model, asker->names) ? ERR_EXISTS : ERR_WOULD_WAIT;
}

/* Returns the error for a request whose names are in use with other slots. */
static enum err misfit(struct model *model, const struct asker *asker)
{
	if (!asker->lease || !lease_is_plain(&asker->asked))
		return ERR_INVALID;
	return model_frozen(model, asker->names, NULL) ? ERR_FROZEN : model_impatient(model, asker);
}

static void model_ask(struct model *model, const struct act *act, uint64_t id)
{
	struct asker *asker = asker_add(model, act), *paused = paused_find(model, asker);

	model->count--; /* until it is known to be new, and to fit */
	if (asker->asked.take > asker->asked.slots) {
		model_answer(model, id, ERR_INVALID, 0);
		return;
	}
	model_watch(model, asker);
	if (asker->pools && asker->asked.mode == MODE_SHARED) {
		model_answer(model, id, ERR_INVALID, 0);
		return;
	}
	if (!paused && slots_differ(model, asker->names, asker->asked.slots)) {
		model_answer(model, id, misfit(model, asker), 0);
		return;
	}
	model->count += !paused;
	asker = paused ? paused : asker;
	asker->id = id;
	asker->stage = STAGE_WAITS;
	asker->spared = false;
	model_wait(model, asker);
	if (!asker->replaced && model_reenter(model, asker))
		return;
	if (asker->asked.latest &&
		(asker->asked.frozen_wait || !model_frozen(model, asker->names, asker)))
		asker = earlier_replace(model, asker);
	if (!asker->replaced)
		model_settle(model);
	if (!(asker = model_find(model, id)) || asker->stage != STAGE_WAITS ||
		(asker->gives_up > model->now && !asker->replaced))
		return;
	if ((asker->spared = !asker->replaced && model_spares(model, asker)))
		return;
	model_answer(
		model, id, asker->replaced ? ERR_SUPERSEDED : model_impatient(model, asker), 0);
	model_remove(model, asker);
}

/* Gives what is held a new TTL, or the last one again. */
static void renew(struct model *model, struct asker *asker, const struct act *act, uint64_t id)
{
	if (act->ttl)
		asker->asked.ttl_ms = ms_of(act->ttl);
	model_arm(model, asker, model_after(model, asker->lease, asker->asked.ttl_ms));
	model_answer(model, id, OK, 0);
}

static void model_renew(struct model *model, const struct act *act, uint64_t id)
{
	struct asker *asker = model_find(model, act->id);

	if (asker && asker->stage == STAGE_HOLDS)
		renew(model, asker, act, id);
	else
		model_answer(model, id, ERR_LOST, 0);
}

/* Whether somebody who may not break it would end it sooner. */
static bool cuts_short(struct model *model, const struct asker *asker, const struct act *act)
{
	const uint64_t ms = act->ttl ? ms_of(act->ttl) : asker->asked.ttl_ms;

	return strcmp(act->who, "root") != 0 && !same_user(act->who, asker->who) &&
		model_after(model, asker->lease, ms) < asker->until;
}

static bool needs_label(const struct asker *asker)
{
	return asker->lease &&
		(asker->asked.mode == MODE_SHARED || asker->asked.slots > 1 || asker->pools);
}

/* What a process of one of these users holds, else what the first of them has leased. */
static void model_renew_name(struct model *model, const struct act *act, uint64_t id)
{
	const unsigned name = model_names(act->spec);
	struct asker *found = NULL, *holder = holder_of(model, name);

	for (struct asker *a = model->askers; a < model->askers + model->count; a++)
		if (a->stage == STAGE_HOLDS && (a->names & name) && !strstr(a->who, "/0") &&
			!needs_label(a) &&
			(same_user(act->who, a->who) || same_user(act->parent, a->who)) &&
			(!found || a->token < found->token))
			found = a;
	if (!found && holder && holder->lease && same_user(act->who, holder->who) &&
		!needs_label(holder))
		found = holder;
	if (found && !cuts_short(model, found, act))
		renew(model, found, act, id);
	else
		model_answer(model, id, holder ? ERR_PERMISSION : ERR_ABSENT, 0);
}

static bool is_lease_on(const struct asker *asker, unsigned names)
{
	return is_leased(asker) && !(names & ~asker->names);
}

/* Ends a hold whose holder has reported this outcome. */
static void job_end(struct model *model, struct asker *asker, uint32_t outcome, bool killed)
{
	const bool failed = outcome == OUTCOME_NONE ? killed : outcome != OUTCOME_EXIT;
	const bool stopped = asker->outcome == OUTCOME_EXIT && outcome == OUTCOME_SIGNAL + 15;

	model->failed += failed && !stopped && model_no_run_of(model, asker) != asker->names;
	if (failed)
		model_ran(model, asker, 'f');
	else
		model_ran(model, asker, outcome == OUTCOME_EXIT ? 's' : 'u');
	for (int i = 0; i < MODEL_NAMES; i++)
		if (model->cooling[i].run == asker->id)
			model->cooling[i].outcome = outcome;
	model_remove(model, asker);
}

/* What somebody does with a lease that is there, or not. */
static void model_lease(struct model *model, const struct act *act, uint64_t id)
{
	const unsigned names = model_names(act->spec);
	const bool labelled = strstr(act->spec, "owner=ci"); /* the only label of a life */
	struct asker *asker = NULL, *meant = NULL;
	unsigned leases = 0, candidates = 0;

	for (struct asker *a = model->askers; a < model->askers + model->count; a++) {
		const bool ci = strcmp(a->asked.owner, "ci") == 0;

		if (!is_lease_on(a, names))
			continue;
		leases++;
		if (same_user(act->who, a->who) && ci == labelled &&
			(!asker || a->token < asker->token))
			asker = a;
		if (ci || !labelled) {
			meant = a;
			candidates++;
		}
	}
	if (act->kind == ACT_REMOVE && same_user(act->who, "root") && candidates == 1 &&
		!same_user(act->who, meant->who)) {
		asker = meant;
		model_mourn(model, asker);
	}
	if (!asker) {
		model_answer(model, id, leases ? ERR_PERMISSION : ERR_ABSENT, 0);
	} else if (act->kind == ACT_TOUCH) {
		renew(model, asker, act, id);
	} else {
		model_answer(model, id, OK, 0);
		if (act->kind == ACT_REMOVE)
			job_end(model, asker,
				same_user(act->who, asker->who) ? act->outcome : OUTCOME_NONE,
				false);
	}
}

static void model_clear(struct model *model, const struct act *act, uint64_t id)
{
	const struct cooling *cooling = NULL;
	enum err err = OK;

	for (int i = 0; i < MODEL_NAMES; i++) {
		if (!(model_names(act->spec) & 1U << i))
			continue;
		cooling = &model->cooling[i];
		if (cooling->ends == NEVER || cooling->token != act->token)
			err = ERR_LOST;
	}
	CHECK(cooling);
	if (err == OK && !same_user(act->who, "root") && !same_user(act->who, cooling->by))
		err = ERR_PERMISSION;
	if (err == OK)
		model_cool(model, cooling->id);
	model_answer(model, id, err, 0);
}

/* A descriptor is gone, or the process that a hold is bound to. */
static void model_end(struct model *model, const struct act *act)
{
	struct asker *asker = model_find(model, act->id);

	if (act->kind != ACT_PRUNE)
		model_bury(model, act->id);
	if (asker)
		job_end(model, asker, act->outcome, act->kind != ACT_CLOSE && act->ms % 2);
}

static void model_interrupt(struct model *model, uint64_t id)
{
	struct asker *asker = model_find(model, id);

	if (!asker || asker->stage != STAGE_WAITS)
		return;
	model_answer(model, id, ERR_INTERRUPTED, 0);
	if (strstr(asker->who, "/0")) {
		model_remove(model, asker);
	} else {
		asker->stage = STAGE_PAUSED;
		model_arm(model, asker, model->now + 1000);
	}
}

static void model_break(struct model *model, const struct act *act, uint64_t id)
{
	const unsigned names = model_names(act->spec);
	struct asker *holder = NULL;
	enum err err = OK;

	for (struct asker *a = model->askers; a < model->askers + model->count; a++)
		if (a->stage == STAGE_HOLDS && a->token == act->token && !(names & ~a->names))
			holder = a;
	if (act->token == 0)
		err = holder_of(model, names) ? ERR_HELD : ERR_ABSENT;
	else if (!holder)
		err = ERR_LOST;
	else if (strcmp(act->who, "root") != 0 && !same_user(act->who, holder->who))
		err = ERR_PERMISSION;
	if (err == OK) {
		model_mourn(model, holder);
		model_lose(model, holder);
	}
	model_answer(model, id, err, 0);
}

/* Whether this user holds the name, alone or with others. */
static bool user_holds(const struct model *model, const char *who, unsigned names)
{
	for (int i = 0; i < model->count; i++)
		if (model->askers[i].stage == STAGE_HOLDS && (model->askers[i].names & names) &&
			same_user(who, model->askers[i].who))
			return true;
	return false;
}

/* Returns the place of the freeze with this key, whether it is set or not. */
static struct frozen *frozen_of(struct model *model, const char *key)
{
	struct frozen *frozen = model->frozen;

	while (*frozen->key && strcmp(frozen->key, key) != 0)
		CHECK(++frozen < model->frozen + MODEL_FREEZES);
	strcpy(frozen->key, key);
	strcpy(frozen->label, strchr(key, '=') ? strchr(key, '=') + 1 : "");
	frozen->names = key[0] == '@' ? ~0U : model_names(key);
	return frozen;
}

static bool may_freeze(
	const struct model *model, const struct act *act, const struct frozen *frozen)
{
	const bool wide = act->spec[0] == '@' || strchr(act->spec, '*');
	const bool holds = !wide && user_holds(model, act->who, frozen->names);
	const bool own = frozen->thaws == NEVER || same_user(act->who, frozen->by);

	if (same_user(act->who, "root") || (own && act->kind == ACT_UNFREEZE))
		return true;
	return holds && (own || !*frozen->label);
}

static void model_freeze(struct model *model, const struct act *act, uint64_t id)
{
	struct frozen *frozen = frozen_of(model, act->spec);
	const bool may = may_freeze(model, act, frozen);

	if (act->kind == ACT_UNFREEZE && frozen->thaws == NEVER) {
		model_answer(model, id, ERR_ABSENT, 0);
		return;
	}
	model_answer(model, id, may ? OK : ERR_PERMISSION, 0);
	if (!may)
		return;
	frozen->thaws = act->kind == ACT_FREEZE ? model_after(model, true, ms_of(act->ttl)) : NEVER;
	frozen->armed = ++model->arms;
	strcpy(frozen->by, act->who);
}

static void model_reason(struct model *model, const struct act *act, uint64_t id)
{
	struct asker *asker = model_find(model, act->id);

	if (!asker) {
		model_answer(model, id, ERR_LOST, 0);
		return;
	}
	if (!asker->reason)
		asker->reason = act->reason;
	model_answer(model, id, strcmp(asker->reason, act->reason) == 0 ? OK : ERR_EXISTS, 0);
}

void model_do(struct model *model, const struct act *act, uint64_t id)
{
	model->n_answers = 0;
	switch (act->kind) {
	case ACT_OPEN:
	case ACT_TAKE: model_ask(model, act, id); break;
	case ACT_CLOSE:
	case ACT_DIE:
	case ACT_PRUNE: model_end(model, act); break;
	case ACT_RENEW: model_renew(model, act, id); break;
	case ACT_RENEW_NAME: model_renew_name(model, act, id); break;
	case ACT_REASON: model_reason(model, act, id); break;
	case ACT_INTERRUPT: model_interrupt(model, act->id); break;
	case ACT_BREAK: model_break(model, act, id); break;
	case ACT_CLEAR: model_clear(model, act, id); break;
	case ACT_TOUCH:
	case ACT_REOPEN:
	case ACT_REMOVE: model_lease(model, act, id); break;
	case ACT_FREEZE:
	case ACT_UNFREEZE: model_freeze(model, act, id); break;
	case ACT_ACK:
	case ACT_FORGET: model_command(model, act, id); break;
	case ACT_OUTCOME: model_outcome(model, act, id); break;
	case ACT_DECLARE: model_declare(model, act, id); break;
	case ACT_CANCEL:
	case ACT_FIRST: model_steer(model, act, id); break;
	case ACT_ADVANCE: model_advance(model, act->ms); break;
	case ACT_STALL: model->now += act->ms; return;
	case ACT_SUSPEND: model->slept += act->ms; break;
	case ACTS: break;
	}
	model_settle(model);
	model_fire(model);
}
